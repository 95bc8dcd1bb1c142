package org.waggle.driver.phase;

import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.executor.reward.judge.ContrastiveRubrics;
import org.waggle.executor.reward.judge.Critiques;
import org.waggle.executor.reward.judge.JudgeReward;
import org.waggle.executor.reward.judge.Judgements;
import org.waggle.executor.reward.judge.MetaVotes;
import org.waggle.executor.reward.judge.ModelReward;
import org.waggle.executor.reward.judge.PosteriorReward;
import org.waggle.executor.reward.judge.ProcessJudge;
import org.waggle.executor.reward.judge.VerdictForm;
import org.waggle.executor.reward.judge.VerdictReward;

/** Registers the built-in phase types, the methods based on them, and the reward model and LLM judge components. */
public final class PhasePlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.add(PhaseRecipe.class, "sft", Supervised.class)
                .add(PhaseRecipe.class, "pairs", Pairs.class)
                .add(PhaseRecipe.class, "labelled", Labelled.class)
                .add(PhaseRecipe.class, "rl", Reinforcement.class)
                .add(Reward.class, "model", ModelReward.class)
                .add(Reward.class, "pr-lsvi", PosteriorReward.class)
                .add(Reward.class, "judge", JudgeReward.class)
                .add(Reward.class, "verdict", VerdictReward.class)
                .add(Reward.class, "critiques", Critiques.class)
                .add(Reward.class, "open-rubrics", ContrastiveRubrics.class)
                .add(Reward.class, "meta-votes", MetaVotes.class)
                .add(Reward.class, "process-judge", ProcessJudge.class)
                .add(Task.class, "judgements", Judgements.class)
                .add(VerdictForm.class, "yes-no", VerdictForm.YesNo.class)
                .add(VerdictForm.class, "grade", VerdictForm.Grade.class)
                .addMethods(PhasePlugin.class);
    }
}
