package org.waggle.flow.reward;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Evaluator;
import org.waggle.flow.image.Image;
import org.waggle.flow.schedule.Vectors;

/** How much the outputs of one prompt differ. Optimizing a reward tends to lower it. */
@Doc("Images and points: reports the root mean squared difference between two outputs of a prompt, averaged over"
        + " pairs (diversity).")
public record Diversity(
        @Default("32") @Doc("Number of held-out prompts.") int problems,
        @Default("4") @Doc("Outputs for each prompt, >= 2.") int samples,

        @Default("{}") @Doc("Sampling parameters; max-tokens is the number of denoising steps.")
        SamplingSettings sampling)
        implements Evaluator {
    private static final String METRIC = "diversity";

    public Diversity {
        Check.that(problems >= 1, "problems", problems, "must be >= 1");
        Check.that(samples >= 2, "samples", samples, "must be >= 2");
    }

    @Override
    public SortedSet<String> metrics() {
        return new TreeSet<>(Set.of(METRIC));
    }

    @Override
    public SortedMap<String, Double> measure(ScoredGroup group) {
        List<Image> images = group.group().completions().stream().map(Image::of).toList();
        double mean = IntStream.range(0, images.size())
                .boxed()
                .flatMapToDouble(i -> IntStream.range(0, i)
                        .mapToDouble(j -> Math.sqrt(Vectors.meanSquare(
                                images.get(i).values(), images.get(j).values()))))
                .average()
                .orElse(0);
        return new TreeMap<>(Map.of(METRIC, mean));
    }

    @Override
    public boolean readsChannel(String name) {
        return false;
    }

    @Override
    public boolean supports(String mediaType) {
        return !mediaType.equals(Attachment.TEXT);
    }
}
