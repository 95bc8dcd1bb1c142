package org.waggle.executor.policy;

import org.waggle.common.spi.Generator;
import org.waggle.executor.engine.SessionSpec;

/**
 * Opens the generator of a {@link MediaShape}'s policy. It needs no closing.
 *
 * @param slots outputs generated at once
 */
public record GeneratorSpec(int slots) implements SessionSpec<Generator> {
    @Override
    public Class<Generator> type() {
        return Generator.class;
    }
}
