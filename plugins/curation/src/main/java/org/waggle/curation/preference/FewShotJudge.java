package org.waggle.curation.preference;

import java.util.List;
import java.util.SortedMap;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Records;
import org.waggle.common.data.Scores;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.JudgeWrapper;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Skywork-Reward-V2's preference-aware labelling (arXiv:2507.01352): every LLM judge within a reward reads some
 * verified pairs before its question.
 */
record FewShotJudge(Reward judge) implements JudgeWrapper {
    private static final String EXAMPLES = "verified-examples";

    /** Wraps the channels that have an LLM judge. */
    static RewardRecipe wrapping(RewardRecipe recipe) {
        SortedMap<String, Reward> channels = recipe.channels();
        channels.replaceAll((name, reward) ->
                Components.find(reward, JudgeReward.class).isEmpty() ? reward : new FewShotJudge(reward));
        return new RewardRecipe(channels, recipe.composer());
    }

    /** Attaches examples to a problem. The first, which is the most similar, is shown last, next to the question. */
    static Problem showing(Problem problem, List<PairText> examples) {
        return examples.stream()
                .map(pair -> "Problem:\n%s\nBetter reply:\n%s\nWorse reply:\n%s\n\n"
                        .formatted(pair.prompt(), pair.chosen(), pair.rejected()))
                .reduce((nearer, farther) -> farther + nearer)
                .map(text ->
                        ReservedExtra.with(problem, EXAMPLES, "These similar cases have verified labels.\n\n" + text))
                .orElse(problem);
    }

    @Override
    public Scores score(Group group, StepContext context) {
        String examples = group.problem().extra().getOrDefault(EXAMPLES, "");
        Reward prompted = (Reward) Components.replace(
                judge, JudgeReward.class, each -> Records.with(each, "question", examples + each.question()));
        return prompted.score(group, context);
    }
}
