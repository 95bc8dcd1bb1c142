package org.waggle.research;

import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;
import org.waggle.research.advantage.ExponentialReward;
import org.waggle.research.advantage.InformativeTokens;
import org.waggle.research.advantage.SignWeighted;
import org.waggle.research.allocator.AdaptiveSampling;
import org.waggle.research.allocator.GradientVariance;
import org.waggle.research.composer.CosineLength;
import org.waggle.research.composer.DirectionalSum;
import org.waggle.research.composer.Par;
import org.waggle.research.evaluator.BestOfMajority;
import org.waggle.research.evaluator.ContaminationAudit;
import org.waggle.research.judge.ContrastiveRubrics;
import org.waggle.research.judge.Critiques;
import org.waggle.research.judge.Judgements;
import org.waggle.research.judge.MetaVotes;
import org.waggle.research.judge.ProcessJudge;
import org.waggle.research.judge.VerdictReward;
import org.waggle.research.objective.AdaptiveEntropyBonus;
import org.waggle.research.objective.Contrastive;
import org.waggle.research.objective.EntropySft;
import org.waggle.research.objective.MetaRm;
import org.waggle.research.objective.Redi;
import org.waggle.research.objective.Selm;
import org.waggle.research.reward.OfReference;
import org.waggle.research.reward.PosteriorReward;
import org.waggle.research.reward.SingleAnswer;
import org.waggle.research.selector.AdvantageVariance;
import org.waggle.research.selector.ChannelWeight;
import org.waggle.research.selector.Luce;
import org.waggle.research.selector.MaxVariance;
import org.waggle.research.selector.PolicyFiltration;
import org.waggle.research.selector.RejectionSampling;
import org.waggle.research.task.DirectedTask;
import org.waggle.research.task.RandomCalculation;

/** Registers the experimental components and methods, each from a single paper. */
public final class ResearchPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.addMethods(ResearchPlugin.class);
        scoring(registry);
        training(registry);
    }

    private static void scoring(ComponentRegistry registry) {
        registry.add(Task.class, "directional", DirectedTask.class)
                .add(Task.class, "judgements", Judgements.class)
                .add(Task.class, "random-calculation", RandomCalculation.class)
                .add(Reward.class, "critiques", Critiques.class)
                .add(Reward.class, "meta-votes", MetaVotes.class)
                .add(Reward.class, "of-reference", OfReference.class)
                .add(Reward.class, "open-rubrics", ContrastiveRubrics.class)
                .add(Reward.class, "pr-lsvi", PosteriorReward.class)
                .add(Reward.class, "process-judge", ProcessJudge.class)
                .add(Reward.class, "single-answer", SingleAnswer.class)
                .add(Reward.class, "verdict", VerdictReward.class)
                .add(Composer.class, "cosine-length", CosineLength.class)
                .add(Composer.class, "directional", DirectionalSum.class)
                .add(Composer.class, "par", Par.class)
                .add(Evaluator.class, "best-of-majority", BestOfMajority.class)
                .add(Evaluator.class, "contamination-audit", ContaminationAudit.class);
    }

    private static void training(ComponentRegistry registry) {
        registry.add(Allocator.class, "adaptive-sampling", AdaptiveSampling.class)
                .add(Allocator.class, "gradient-variance", GradientVariance.class)
                .add(Selector.class, "advantage-variance", AdvantageVariance.class)
                .add(Selector.class, "channel-weight", ChannelWeight.class)
                .add(Selector.class, "luce", Luce.class)
                .add(Selector.class, "max-variance", MaxVariance.class)
                .add(Selector.class, "policy-filtration", PolicyFiltration.class)
                .add(Selector.class, "rejection-sampling", RejectionSampling.class)
                .add(AdvantageEstimator.class, "exponential", ExponentialReward.class)
                .add(AdvantageEstimator.class, "informative-tokens", InformativeTokens.class)
                .add(AdvantageEstimator.class, "sign-weighted", SignWeighted.class)
                .add(Objective.class, "adaptive-entropy-bonus", AdaptiveEntropyBonus.class)
                .add(Objective.class, "contrastive", Contrastive.class)
                .add(Objective.class, "entropy-sft", EntropySft.class)
                .add(Objective.class, "meta-rm", MetaRm.class)
                .add(Objective.class, "redi", Redi.class)
                .add(Objective.class, "selm", Selm.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
