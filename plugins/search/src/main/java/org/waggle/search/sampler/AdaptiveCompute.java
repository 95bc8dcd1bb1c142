package org.waggle.search.sampler;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler.Request;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.executor.learn.objective.Logistic;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.Branches;
import org.waggle.search.branch.Candidates;
import org.waggle.search.branch.Search;
import org.waggle.search.branch.SearchBatch;

/**
 * Adaptive inference-time compute (arXiv:2410.02725). The policy scores its own candidates by one token, s = P(keep) /
 * (P(keep) + P(restart)), on top of their KV cache. Batches of 1, 1, 2, 4, … candidates are sampled until one has s ≥
 * threshold. Batch k has the temperature (1 − 2^(1 − k)) × T, so the first is greedy.
 */
@Doc("Samples until the policy predicts that starting over would not do better. Needs no reward, but a policy that"
        + " the method adaptive-compute has trained.")
public record AdaptiveCompute(
        @Default("16") @Doc("Maximum number of candidates for each sample, >= 1.")
        int n,

        @Default("0.9") @Doc("Self-evaluation at which sampling stops; above 1, all n candidates are sampled.")
        double threshold,

        @Default("true") @Doc("Whether the temperature rises from 0 with each batch.")
        boolean anneal,

        @Default("0") @Doc("Tokens after which a batch's unpromising candidates are dropped; 0 finishes all.")
        int pruneAfter,

        @Default("0.5") @Doc("Share of a batch that survives pruning, in (0, 1].")
        double survivors,

        @Default("{}") @Doc("How the policy evaluates a candidate.")
        SelfQuestion question,

        @Default("{}") @Doc(SETTINGS) SamplingSettings settings)
        implements GuidedSampler {
    /** Name in a completion's {@code extra} of its self-evaluation. */
    public static final String SCORE = "self_evaluation";

    public AdaptiveCompute {
        Check.that(n >= 1, "n", n, "must be >= 1");
        Check.that(threshold >= 0, "threshold", threshold, "must be >= 0");
        Check.that(pruneAfter >= 0, "prune-after", pruneAfter, "must be >= 0");
        Check.that(survivors > 0 && survivors <= 1, "survivors", survivors, "must be in (0, 1]");
        GuidedSampler.requireVariety(settings, n);
    }

    @Override
    public void sample(Rollout rollout) {
        SearchBatch batch = new SearchBatch(rollout, settings);
        for (int index = 0; index < rollout.requests().size(); index++) {
            Request request = rollout.requests().get(index);
            SelfQuestion.Encoded encoded = question.encoded(rollout.text(), request.problem());
            for (int sample : Candidates.samples(request).toArray()) {
                new Attempts(batch, index, request.prompt(), sample, encoded).enqueue();
            }
        }
        batch.run();
    }

    /** Returns the size of the next batch, given the number of candidates sampled so far. */
    private int batchAfter(int sampled) {
        return Math.min(Math.max(1, sampled), n - sampled);
    }

    /**
     * Returns the number of slots that a batch needs. Pruning doubles that number: it evaluates a copy of each
     * candidate, to keep the self-evaluation question out of the candidate's KV cache.
     */
    private int width(int size) {
        return pruneAfter > 0 && size > 1 ? 2 * size : size;
    }

    /**
     * The successive batches of candidates for one requested sample. Each batch is a separate search, so it holds only
     * the decoding slots that it needs.
     */
    private final class Attempts {
        private final SearchBatch batch;
        private final int request;
        private final int[] prompt;
        private final int sample;
        private final SelfQuestion.Encoded encoded;
        private int sampled;
        private int batches;
        private double bestScore = -1;
        private @Nullable Completion best;

        Attempts(SearchBatch batch, int request, int[] prompt, int sample, SelfQuestion.Encoded encoded) {
            this.batch = batch;
            this.request = request;
            this.prompt = prompt;
            this.sample = sample;
            this.encoded = encoded;
        }

        void enqueue() {
            batch.add(request, prompt, width(batchAfter(sampled)), this::search);
        }

        private Search search(Branches branches) {
            int size = batchAfter(sampled);
            List<Branch> living = new ArrayList<>(branches.all().subList(0, size));
            List<Branch> copies = branches.all().subList(size, width(size));
            Runnable finish = () -> extend(branches, living, Integer.MAX_VALUE);
            Runnable evaluate = () -> evaluate(branches, living);
            Runnable conclude = () -> conclude(branches, living, size);
            if (copies.isEmpty()) {
                return Search.inTurn(branches, finish, evaluate, conclude);
            }
            Runnable evaluateCopies = () -> {
                branches.fork(IntStream.range(0, 2 * size).map(i -> i % size).toArray());
                evaluate(branches, copies);
            };
            Runnable prune =
                    () -> living.retainAll(IntStream.of(Softmax.best(scores(copies), (int) Math.ceil(survivors * size)))
                            .mapToObj(branches::get)
                            .toList());
            return Search.inTurn(
                    branches,
                    () -> extend(branches, living, pruneAfter),
                    evaluateCopies,
                    prune,
                    finish,
                    evaluate,
                    conclude);
        }

        private void extend(Branches branches, List<Branch> some, int tokens) {
            double temperature = settings.temperature() * (anneal ? 1 - Math.pow(2, -batches) : 1);
            SamplingSettings own = Records.with(settings, "temperature", temperature);
            for (Branch branch : some) {
                Seed seed = branches.seed(sample, sampled + branches.all().indexOf(branch));
                branch.sample(own, seed, each -> each.length() >= tokens);
            }
        }

        private void evaluate(Branches branches, List<Branch> some) {
            branches.append(some, encoded.question());
            some.forEach(branch -> branch.peek(0, new int[] {encoded.keep(), encoded.restart()}, 1));
        }

        private double[] scores(List<Branch> evaluated) {
            return evaluated.stream()
                    .map(branch -> branch.candidates().logp())
                    .mapToDouble(logp -> Logistic.sigmoid(logp[0] - logp[1]))
                    .toArray();
        }

        private void conclude(Branches branches, List<Branch> finished, int size) {
            double[] scores = scores(finished);
            int first = Softmax.argmax(scores);
            if (best == null || scores[first] > bestScore) {
                bestScore = scores[first];
                best = finished.get(first).completion();
            }
            sampled += size;
            batches++;
            branches.spent("candidates", size);
            if (bestScore >= threshold || sampled == n) {
                branches.finish(sample, best.with(SCORE, Double.toString(bestScore)));
            } else {
                enqueue();
            }
        }
    }

    @Override
    public int slotsNeeded() {
        return width(IntStream.iterate(0, sampled -> sampled < n, sampled -> sampled + batchAfter(sampled))
                .map(this::batchAfter)
                .max()
                .orElseThrow());
    }

    @Override
    public int reservedTokens() {
        return question.maxTokens();
    }
}
