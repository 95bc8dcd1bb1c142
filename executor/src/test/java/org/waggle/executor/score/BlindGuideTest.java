package org.waggle.executor.score;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Group;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.Examples;
import org.waggle.executor.rollout.inference.Prompting;
import org.waggle.executor.score.reward.judge.JudgeReasoning;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.VerdictForm;

class BlindGuideTest {
    /** Scores the length of the ground truth that it is shown. */
    private record Peeking(Set<String> needed) implements Reward {
        @Override
        public Scores score(Group group, StepContext context) {
            return Scores.of(group.problem().answer().length());
        }

        @Override
        public Set<String> neededColumns(Set<String> columns) {
            return needed;
        }
    }

    private static double[] guided(Reward reward) {
        ChannelWorker channels = new ChannelWorker(
                new TreeMap<>(Map.of("guide", reward)), 60, FailedReward.STOP, StepContext.single(new Seed(1)));
        return BlindGuide.of(channels, "guide")
                .score(Examples.group(new Problem("p", "6 * 7?", "42", Map.of()), "41"))
                .rewards();
    }

    @Test
    void onlyAGuideThatCannotScoreWithoutTheGroundTruthSeesIt() {
        assertThat(guided(new Peeking(Set.of()))).containsExactly(0);
        assertThat(guided(new Peeking(Set.of("answer")))).containsExactly(2);
    }

    @Test
    void aJudgeVerifiesIfItsOwnTemplateNamesTheGroundTruth() {
        Set<String> truths = Set.of("answer");
        Reward comparing = judge("{question} {answer} {completion}");

        assertThat(BlindGuide.mayVerify(comparing, truths)).isTrue();
        assertThat(BlindGuide.mayVerify(comparing, Set.of())).isFalse();
        assertThat(BlindGuide.mayVerify(judge("{question} {completion}"), truths))
                .isFalse();
    }

    private static Reward judge(String template) {
        return new JudgeReward(
                "m",
                "Right?",
                "",
                Map.of(),
                JsonNodeFactory.instance.objectNode(),
                600,
                0,
                1,
                new VerdictForm.YesNo(),
                false,
                false,
                "",
                1,
                Examples.SAMPLING,
                true,
                template,
                "",
                Prompting.AUTO,
                Map.of(),
                Precision.FLOAT32,
                1,
                JudgeReasoning.BRIEF,
                Quantization.AUTO,
                0,
                true);
    }
}
