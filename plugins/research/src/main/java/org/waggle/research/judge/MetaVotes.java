package org.waggle.research.judge;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Softmax;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.JudgeWrapper;
import org.waggle.executor.score.reward.judge.Vote;

/**
 * Voting guided by a meta reward model (DeepSeek-GRM, arXiv:2504.02495). Of the n readable votes on the same
 * completions, the ⌈keep · n⌉ whose text the meta reward scores highest are averaged; ties go to the earlier vote.
 */
@Doc("An LLM judge whose votes are filtered by a meta reward model (SPCT): only its best-rated critiques count.")
public record MetaVotes(
        @Doc("Reward of type judge with several votes.") Reward judge,

        @Doc("Reward that scores each critique as a completion of the judge's prompt, such as a model from a"
                + " meta-reward-model phase.")
        Reward meta,

        @Default("0.5") @Doc("Fraction of the readable votes to keep, in (0, 1]; rounded up.")
        double keep)
        implements JudgeWrapper {

    public MetaVotes {
        int votes = JudgeReward.of(judge).votes();
        Check.that(votes > 1, "judge.votes", votes, "must be > 1: there is nothing to filter");
        Check.that(keep > 0 && keep <= 1, "keep", keep, "must be in (0, 1]");
    }

    /**
     * Returns the lower concurrency of the judge and the meta reward, since a local model may be called by only one
     * thread of a lane.
     */
    @Override
    public int concurrentGroups() {
        return Math.min(judge.concurrentGroups(), meta.concurrentGroups());
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return JudgeReward.of(judge).score(group, context, votes -> best(votes, group, context));
    }

    private List<Vote> best(List<Vote> votes, Group group, StepContext context) {
        List<Vote> readable = votes.stream().filter(Vote::isReadable).toList();
        if (readable.isEmpty()) {
            // The tally reports why none can be read.
            return votes;
        }
        double[] ratings = readable.stream()
                .mapToDouble(vote -> rating(vote, group, context))
                .toArray();
        int kept = BigDecimal.valueOf(keep)
                .multiply(BigDecimal.valueOf(ratings.length))
                .setScale(0, RoundingMode.CEILING)
                .intValue();
        return IntStream.of(Softmax.best(ratings, kept)).mapToObj(readable::get).toList();
    }

    private double rating(Vote vote, Group group, StepContext context) {
        Problem question = JudgeReward.of(judge)
                .withImagesOf(group.problem(), new Problem(group.problem().id(), vote.prompt(), "", Map.of()));
        Completion critique = new Completion(
                0,
                new int[0],
                vote.reply().text(),
                TokenTrace.untrained(0),
                StopReason.END_OF_SEQUENCE,
                Origin.PROMPT,
                Map.of());
        Scores scores = meta.score(
                new Group(group.id(), question, new int[0], group.policyVersion(), group.settings(), List.of(critique)),
                context.with(vote.seed().at("meta")));
        if (!Double.isFinite(scores.values()[0])) {
            Remark remark = scores.remarks().get(0);
            throw RunException.input(
                    "Cannot rate a critique with meta: %s",
                    remark.isFailure() ? remark.failure() : "it returned no score");
        }
        return scores.values()[0];
    }
}
