package org.waggle.executor.policy;

import org.waggle.common.spi.Generator;
import org.waggle.executor.engine.SessionSpec;

/**
 * Describes the sampling session of a {@link MediaShape}'s policy: a generator, which need not be closed.
 *
 * @param slots outputs generated at once
 */
public record GeneratorSpec(int slots) implements SessionSpec<Generator> {
    @Override
    public Class<Generator> type() {
        return Generator.class;
    }
}
