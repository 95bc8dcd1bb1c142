package org.waggle.search.sampler;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Origin;
import org.waggle.common.spi.Generator;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Candidates;

/** Samples {@link #n} whole candidates for each sample, and chooses one. It also works with inference servers. */
interface ChoosingSampler extends GuidedSampler {
    String N = "Candidates for each sample, >= 1.";

    int n();

    /** Returns the index of the candidate to keep. */
    int choose(Rollout rollout, int request, List<Completion> candidates);

    @Override
    default void sample(Rollout rollout) {
        for (int index = 0; index < rollout.requests().size(); index++) {
            int[] prompt = rollout.requests().get(index).prompt().clone();
            for (int sample : Candidates.samples(rollout.requests().get(index)).toArray()) {
                enqueue(rollout, index, prompt, sample);
            }
        }
        rollout.generator().run();
    }

    private void enqueue(Rollout rollout, int index, int[] prompt, int sample) {
        Request request = rollout.requests().get(index);
        SortedMap<Integer, Completion> done = new TreeMap<>();
        IntStream.range(0, n()).forEach(candidate -> {
            Generator.Sequence sequence = rollout.generator().open(prompt);
            sequence.next(new int[0], settings(), Candidates.seed(request, sample, candidate), completion -> {
                sequence.close();
                rollout.spent(
                        index, completion.output().isPresent() ? "denoiser_calls" : "tokens", completion.length());
                done.put(candidate, completion);
                if (done.size() == n()) {
                    List<Completion> candidates = Candidates.numbered(List.copyOf(done.values()));
                    Completion chosen = candidates.get(n() == 1 ? 0 : choose(rollout, index, candidates));
                    rollout.finished(index, chosen.as(sample, new Origin(-1, 0, request.round())));
                }
            });
        });
    }

    @Override
    default boolean needsDecodingSession() {
        return false;
    }
}
