package org.waggle.flow.sampler;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.flow.denoise.Chain;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/**
 * Soft value-based decoding (arXiv:2408.08252), in its posterior-mean form: each step draws candidates, values each by
 * the reward of its estimate of the clean sample, and keeps one with a probability in proportion to exp(value / α). The
 * form with a learned value function is not implemented.
 */
@Doc("Diffusion: draws several candidates at each step, and keeps one by the reward of its clean estimate (SVDD).")
public record Svdd(
        @Default("20") @Doc(STEPS) int steps,
        @Default("1") @Doc(NOISE) double noise,

        @Default("10") @Doc("Candidates at each step, >= 1.")
        int candidates,

        @Default("0") @Doc("Temperature of the choice, >= 0; 0 keeps the best candidate.")
        double alpha)
        implements DenoisingSampler {
    public Svdd {
        DenoisingSampler.check(steps, noise);
        Check.that(candidates >= 1, "candidates", candidates, "must be >= 1");
        Check.nonNegative("alpha", alpha);
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Chain chain = run.chain();
        Particle[] paths = run.paths().toArray(Particle[]::new);
        float[][] predictions = chain.predict(List.of(paths), 0);
        for (int step = 0; step < steps; step++) {
            int count = chain.noisy(step, noise).std() > 0 ? candidates : 1;
            List<Particle> drawn = new ArrayList<>();
            for (int i = 0; i < paths.length * count; i++) {
                Particle path = paths[i / count];
                Seed seed = i % count == 0
                        ? path.seed()
                        : path.seed().at("candidate").at(i % count);
                drawn.add(chain.move(path.with(seed), predictions[i / count], step, chain.untrained(noise))
                        .with(path.seed()));
            }
            boolean isLast = step == steps - 1;
            float[][] next = isLast ? new float[drawn.size()][0] : chain.predict(drawn, step + 1);
            double[] values = count == 1
                    ? new double[drawn.size()]
                    : run.rewards(isLast ? drawn : run.estimates(drawn, next, step + 1));
            for (int i = 0; i < paths.length; i++) {
                double[] own = Arrays.copyOfRange(values, i * count, (i + 1) * count);
                int kept = i * count
                        + (alpha == 0
                                ? Softmax.argmax(own)
                                : Softmax.draw(
                                        own,
                                        1 / alpha,
                                        paths[i].seed().at("choice").at(step)));
                paths[i] = drawn.get(kept);
                predictions[i] = next[kept];
            }
        }
        return List.of(paths);
    }
}
