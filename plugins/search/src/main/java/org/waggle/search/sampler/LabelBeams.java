package org.waggle.search.sampler;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.Branches;
import org.waggle.search.branch.Candidates;
import org.waggle.search.branch.Search;
import org.waggle.search.branch.SearchBatch;

/**
 * Constrained beam search, as in ReRe (arXiv:2510.12211). Sample i is the label of rank i by the unconstrained policy's
 * log-probability, end token included, without a length penalty. With a beam for each label the ranking is exact.
 */
@Doc("Constrained beam search over a list of labels. A group's completions are distinct labels, most likely first.")
public record LabelBeams(
        @Doc(LabelTrie.LABELS) List<String> labels,

        @Default("16") @Doc("Beams, at least the number of completions per prompt.")
        int beams,

        @Default("{}") @Doc("Sampling parameters. Only temperature and max-tokens apply.")
        SamplingSettings settings)
        implements Sampler {
    public LabelBeams {
        LabelTrie.check(labels, settings);
        Check.that(beams >= 1, "beams", beams, "must be >= 1");
        labels = List.copyOf(labels);
    }

    /** A beam extended by one token, which is {@link #NO_TOKEN} if the beam is already finished. */
    private record Extension(int beam, int token, double logp) {
        static final int NO_TOKEN = -1;
    }

    @Override
    public boolean ignoresSeed() {
        return true;
    }

    @Override
    public void sample(Rollout rollout) {
        Function<Request, LabelTrie> tries = LabelTrie.of(labels, rollout.text(), settings.maxTokens());
        int[] ends = rollout.text().ends();
        SearchBatch batch = new SearchBatch(rollout, settings);
        for (int index = 0; index < rollout.requests().size(); index++) {
            Request request = rollout.requests().get(index);
            int wanted = request.firstSample() + request.samples();
            Check.that(
                    wanted <= maxSamples(),
                    "completions per prompt",
                    wanted,
                    "must be at most the sampler's beams and labels");
            batch.add(
                    index,
                    request.prompt(),
                    slotsNeeded(),
                    branches -> new Beams(branches, tries.apply(request), ends));
        }
        batch.run();
    }

    /**
     * A beam search that alternates between reading the probabilities of the allowed next tokens and extending the
     * beams by the best tokens.
     */
    private final class Beams implements Search {
        private final Branches branches;
        private final LabelTrie trie;
        private final int[] ends;
        private double[] logp = {0};
        private boolean hasPeeked;

        Beams(Branches branches, LabelTrie trie, int[] ends) {
            this.branches = branches;
            this.trie = trie;
            this.ends = ends;
        }

        @Override
        public void resume() {
            if (hasPeeked) {
                extend();
            }
            hasPeeked = !hasPeeked && unfinished().findAny().isPresent();
            if (hasPeeked) {
                unfinished()
                        .forEach(branch ->
                                branch.peek(0, trie.next(branch.tokensFrom(0), ends), settings.temperature()));
            } else if (unfinished().findAny().isEmpty()) {
                Candidates.samples(branches.request())
                        .forEach(
                                rank -> branches.finish(rank, branches.get(rank).completion()));
            }
        }

        private Stream<Branch> unfinished() {
            return branches.all().stream().limit(logp.length).filter(branch -> !branch.isFinished());
        }

        private void extend() {
            List<Extension> best = IntStream.range(0, logp.length)
                    .boxed()
                    .flatMap(this::extensions)
                    .sorted(Comparator.comparingDouble(extension -> -extension.logp()))
                    .limit(slotsNeeded())
                    .toList();
            branches.fork(best.stream().mapToInt(Extension::beam).toArray());
            logp = best.stream().mapToDouble(Extension::logp).toArray();
            for (int i = 0; i < best.size(); i++) {
                int token = best.get(i).token();
                branches.get(i).sample(settings, branches.request().seed(), () -> Bias.allowing(token), any -> true);
            }
        }

        /**
         * Returns a beam's possible one-token extensions. Only the most likely EOS token is included, so that no label
         * is listed twice.
         */
        private Stream<Extension> extensions(int beam) {
            if (branches.get(beam).isFinished()) {
                return Stream.of(new Extension(beam, Extension.NO_TOKEN, logp[beam]));
            }
            DecodingSession.Candidates next = branches.get(beam).candidates();
            Map<Boolean, List<Extension>> byEnding = IntStream.range(0, next.tokens().length)
                    .mapToObj(i -> new Extension(beam, next.tokens()[i], logp[beam] + next.logp()[i]))
                    .collect(
                            Collectors.partitioningBy(each -> IntStream.of(ends).anyMatch(end -> end == each.token())));
            return Stream.concat(
                    byEnding.getOrDefault(false, List.of()).stream(),
                    byEnding.getOrDefault(true, List.of()).stream()
                            .max(Comparator.comparingDouble(Extension::logp))
                            .stream());
        }
    }

    @Override
    public Sampler fittedTo(TextFormat text, Problem problem) {
        return new LabelBeams(labels, beams, LabelTrie.fitted(labels, settings, text, problem));
    }

    @Override
    public int slotsNeeded() {
        return Math.min(beams, labels.size());
    }

    @Override
    public int maxSamples() {
        return slotsNeeded();
    }
}
