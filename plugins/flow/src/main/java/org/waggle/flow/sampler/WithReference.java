package org.waggle.flow.sampler;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.flow.denoise.Denoising;
import org.waggle.flow.denoise.Particle;
import org.waggle.flow.image.ImageSources;

/** Puts the problem's own image beside generated ones, so that RPO (arXiv:2407.12164) can compare them. */
@Doc("Diffusion: sample 0 of a group is the problem's own image, and the others are generated as by plain.")
public record WithReference(@Default("20") @Doc(STEPS) int steps) implements DenoisingSampler {
    public WithReference {
        DenoisingSampler.check(steps, 1);
    }

    @Override
    public List<Particle> denoise(Denoising run) {
        Map<Boolean, List<Particle>> paths =
                run.paths().stream().collect(Collectors.partitioningBy(path -> path.sample() == 0));
        Stream<Particle> references = paths.getOrDefault(true, List.of()).stream()
                .map(path -> path.at(run.codec()
                        .encode(
                                ImageSources.of(run.request(path).problem(), "the sampler with-reference"),
                                path.seed())));
        return Stream.concat(
                        references,
                        run
                                .chain()
                                .run(
                                        paths.getOrDefault(false, List.of()),
                                        0,
                                        steps,
                                        run.chain().usual())
                                .stream())
                .toList();
    }
}
