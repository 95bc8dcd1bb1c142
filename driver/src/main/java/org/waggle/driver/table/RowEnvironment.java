package org.waggle.driver.table;

import org.waggle.common.data.SamplingSettings;
import org.waggle.driver.run.resolve.EnvironmentSpec;

/**
 * The environment in which a table's rows are played.
 *
 * @param spec as {@link EnvironmentSpec#read} takes it
 * @param hasStatedLength whether the user has set {@code max-tokens}
 */
public record RowEnvironment(String spec, boolean hasStatedLength) {
    EnvironmentSpec limited(EnvironmentSpec read, SamplingSettings settings) {
        return hasStatedLength
                ? read.withStatedLength(settings.maxTokens())
                : read.withUsualLength(settings.maxTokens());
    }
}
