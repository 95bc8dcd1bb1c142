package org.waggle.driver.cli.inference;

import org.jspecify.annotations.Nullable;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.driver.cli.option.SparkOptions;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.run.resolve.SamplerSpec;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.LimitKind;
import org.waggle.executor.score.SamplerRunner;
import picocli.CommandLine.Option;

/** The command-line options of {@code waggle generate} that select its sampler. */
final class SamplerOptions {
    @Option(
            names = "--sampler",
            paramLabel = "SPEC",
            description =
                    "A sampler as in a recipe, such as best-of-n or fk-steering (default: plain). The sampling options"
                            + " fill in its settings, at temperature 1 by default.")
    private @Nullable String sampler;

    @Option(
            names = "--reward",
            paramLabel = "SPEC",
            description = "The reward that the sampler optimizes. For images, metadata.jsonl reports it.")
    private String reward = "";

    boolean areGiven() {
        return sampler != null || !reward.isEmpty();
    }

    boolean hasLabels() {
        return sampler != null && new SamplerSpec("--sampler", sampler, "", "").hasLabels(Storages.open());
    }

    LimitKind limitKind(LimitKind ofSettings) {
        return spec().limitKind(Storages.open(), ofSettings);
    }

    private SamplerSpec spec() {
        return new SamplerSpec("--sampler", sampler == null ? "plain" : sampler, "--reward", reward);
    }

    /** Reads and validates {@code --sampler} and {@code --reward}; see {@link SamplerSpec#read}. */
    SamplerRunner read(ModelSpec model, SamplingSettings settings, int samples, Seed seed) {
        return spec().read(new SparkOptions().resolutionContext(), model, settings, samples, seed);
    }
}
