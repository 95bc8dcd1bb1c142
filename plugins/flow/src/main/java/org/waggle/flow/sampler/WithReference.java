package org.waggle.flow.sampler;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;

/** Puts the problem's own image beside generated ones, so that RPO (arXiv:2407.12164) can compare them. */
@Doc("Diffusion: sample 0 of a group is the problem's own image, and the others are generated as by plain.")
public record WithReference(@Default("20") @Doc(STEPS) int steps) implements DenoisingSampler {
    public WithReference {
        DenoisingSampler.check(steps, 1);
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        List<Particle> paths = run.paths();
        Stream<Particle> references = paths.stream()
                .filter(path -> path.sample() == 0)
                .map(path -> path.at(run.ownLatent(path, "the sampler with-reference", path.seed())));
        List<Particle> others =
                paths.stream().filter(path -> path.sample() != 0).toList();
        List<Particle> generated = run.chain().run(others, 0, steps, run.chain().usual());
        return Stream.concat(references, generated.stream()).toList();
    }

    @Override
    public boolean usesRewards() {
        return false;
    }
}
