package org.waggle.search.sampler;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Sampler.Rollout;
import org.waggle.search.branch.Branch;
import org.waggle.search.branch.Branches;
import org.waggle.search.branch.Search;
import org.waggle.search.branch.SearchBatch;

/**
 * Beam search over reasoning steps with early rejection (arXiv:2508.01969). Each beam is expanded several times. The
 * expansions are scored after their first τ tokens, and only the best finish their step. A finished completion stays
 * among the candidates, and is not expanded.
 */
@Doc("Beam search over reasoning steps with a process reward model, which rejects candidates after the first tokens"
        + " of a step.")
public record EarlyRejection(
        @Default("2") @Doc("Beams that are kept at each step, >= 1.")
        int beams,

        @Default("4") @Doc("Candidates that each beam is expanded into, >= 1.")
        int expansions,

        @Default("32") @Doc("Tau: tokens of a step after which candidates are scored; 0 scores whole steps.")
        int after,

        @Default("\"\\n\"") @Doc("Text that ends a step; empty if a completion is one step.")
        String separator,

        String channel,
        @Default("{}") @Doc(SETTINGS) SamplingSettings settings)
        implements RewardGuidedSampler {
    public EarlyRejection {
        Check.that(beams >= 1 && beams <= Short.MAX_VALUE, "beams", beams, "must be from 1 to " + Short.MAX_VALUE);
        Check.that(
                expansions >= 1 && expansions <= Short.MAX_VALUE,
                "expansions",
                expansions,
                "must be from 1 to " + Short.MAX_VALUE);
        Check.that(after >= 0, "after", after, "must be >= 0");
        GuidedSampler.requireVariety(settings, beams * expansions);
    }

    @Override
    public void sample(Rollout rollout) {
        new SearchBatch(rollout, settings).runForEachSample(slotsNeeded(), Rounds::new);
    }

    /**
     * Alternates between sampling the start of every candidate's reasoning step and finishing the steps of the best
     * candidates.
     */
    private final class Rounds implements Search {
        private final Branches branches;
        private final int sample;
        private final int[] stepStarts = new int[slotsNeeded()];
        private int[] alive = IntStream.range(0, slotsNeeded()).toArray();
        private boolean isExpanded;
        private int round;

        Rounds(Branches branches, int sample) {
            this.branches = branches;
            this.sample = sample;
        }

        @Override
        public void resume() {
            if (isExpanded) {
                isExpanded = false;
                reject();
                if (IntStream.of(alive).anyMatch(i -> !hasEndedStep(i))) {
                    IntStream.of(alive).filter(i -> !hasEndedStep(i)).forEach(i -> sampleStep(i, Integer.MAX_VALUE));
                    return;
                }
            }
            if (living().stream().allMatch(Branch::isFinished)) {
                branches.finish(
                        sample,
                        living().get(Softmax.argmax(branches.score(living()))).completion());
            } else {
                expand();
            }
        }

        private List<Branch> living() {
            return IntStream.of(alive).mapToObj(branches::get).toList();
        }

        private void reject() {
            int[] before = alive;
            alive = IntStream.of(Softmax.best(branches.score(living()), beams))
                    .map(i -> before[i])
                    .toArray();
        }

        private void expand() {
            if (round++ > 0) {
                int[] ancestors = IntStream.of(alive)
                        .flatMap(i -> IntStream.range(0, branches.get(i).isFinished() ? 1 : expansions)
                                .map(any -> i))
                        .toArray();
                branches.fork(ancestors);
                alive = IntStream.range(0, ancestors.length).toArray();
            }
            for (int i : alive) {
                stepStarts[i] = branches.get(i).length();
                sampleStep(i, after == 0 ? Integer.MAX_VALUE : after);
            }
            isExpanded = true;
        }

        /**
         * Samples a branch until its reasoning step ends or has {@code tokens} tokens. Each round has its own seed:
         * beams differ in length, so a token's index alone would repeat the random numbers of an earlier round.
         */
        private void sampleStep(int index, int tokens) {
            Seed seed = branches.seed(sample, index);
            branches.get(index)
                    .sample(
                            settings,
                            round == 1 ? seed : seed.at("round").at(round),
                            branch -> branch.length() - stepStarts[index] >= tokens || hasEndedStep(index));
        }

        private boolean hasEndedStep(int index) {
            Branch branch = branches.get(index);
            // A separator has at most a token for each byte.
            int tail = Math.max(stepStarts[index], branch.length() - separator.getBytes(StandardCharsets.UTF_8).length);
            return branch.isFinished()
                    || (!separator.isEmpty()
                            && branches.text(branch.tokensFrom(tail)).contains(separator));
        }
    }

    @Override
    public int slotsNeeded() {
        return beams * expansions;
    }
}
