package org.waggle.executor.score;

import java.util.List;
import java.util.Set;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.CandidateScorer;
import org.waggle.executor.score.reward.external.HttpReward;
import org.waggle.executor.score.reward.judge.JudgeReward;

/**
 * Guides a search in an evaluation without the ground truth. With it, the best of n completions would be right as often
 * as any of them, and pass@n would be reported as pass@1.
 */
public record BlindGuide(ScoreWorker worker) implements CandidateScorer {
    /**
     * Returns the scorer for a sampler's candidates. A verifier keeps the ground truth, without which it cannot score,
     * and so does a reward of images, whose label only restates the prompt.
     *
     * @param channel the reward that guides; empty for the sum of all
     */
    public static CandidateScorer of(ChannelWorker channels, String channel) {
        ScoreWorker worker = ScoreWorker.summing(channels, channel);
        boolean canDoWithout = worker.channels().rewards().values().stream()
                .map(OwnRowsOnly::unwrapped)
                .allMatch(reward -> reward.supports(Attachment.TEXT) && !mayVerify(reward, Set.of(RowTask.ANSWER)));
        return canDoWithout ? new BlindGuide(worker) : worker;
    }

    /**
     * Returns whether a reward may depend on a ground truth or on tests. Of a user's code, that cannot be ruled out.
     *
     * @param truths the task's columns of ground truths; empty if it has none
     */
    public static boolean mayVerify(Reward reward, Set<String> truths) {
        boolean isOpaque = reward.takesSourceColumns()
                || !Components.find(reward, HttpReward.class).isEmpty();
        // Without the ground truth, a judge's own template would present an empty reference.
        boolean showsReference = Components.find(reward, JudgeReward.class).stream()
                .anyMatch(judge -> judge.prompt().contains("{answer}"));
        return !reward.neededColumns(truths).isEmpty()
                || !OwnRowsOnly.inspecting(reward).isEmpty()
                || ((isOpaque || showsReference) && !truths.isEmpty());
    }

    @Override
    public ScoredGroup score(Group group) {
        Problem known = group.problem();
        return worker.score(Records.with(
                group, "problem", new Problem(known.id(), known.prompt(), known.chat(), "", known.extra())));
    }

    @Override
    public List<Sampler.WeightedReward> weightedRewards() {
        return worker.weightedRewards();
    }

    @Override
    public StepContext step() {
        return worker.step();
    }
}
