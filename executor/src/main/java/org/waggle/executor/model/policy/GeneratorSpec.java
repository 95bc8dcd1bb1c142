package org.waggle.executor.model.policy;

import org.waggle.common.spi.Generator;
import org.waggle.executor.engine.SessionSpec;

/**
 * The settings for sampling from a media model ({@link MediaShape}). The session that they open is a generator, which
 * need not be closed.
 *
 * @param slots number of outputs generated at once
 */
public record GeneratorSpec(int slots) implements SessionSpec<Generator> {
    @Override
    public Class<Generator> type() {
        return Generator.class;
    }
}
