package org.waggle.search.branch;

import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Sampler.Request;

/** Candidate handling that all search samplers share. */
public final class Candidates {
    private Candidates() {}

    /** Returns the seed of a sample's candidate. Candidate 0 gets the seed that the plain sampler would use. */
    public static Seed seed(Request request, int sample, int candidate) {
        Seed own = request.seed().at(sample);
        return candidate == 0 ? own : own.at("particle").at(candidate);
    }

    /** Returns the sample indices that a request is for. */
    public static IntStream samples(Request request) {
        return IntStream.range(request.firstSample(), request.firstSample() + request.samples());
    }

    /** Returns completions with the sample indices 0, 1, …, as rewards need them. */
    public static List<Completion> numbered(List<Completion> completions) {
        return IntStream.range(0, completions.size())
                .mapToObj(i -> completions.get(i).as(i, Origin.PROMPT))
                .toList();
    }
}
