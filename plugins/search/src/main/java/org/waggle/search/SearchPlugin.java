package org.waggle.search;

import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.search.sampler.AdaptiveCompute;
import org.waggle.search.sampler.BestOfN;
import org.waggle.search.sampler.EarlyRejection;
import org.waggle.search.sampler.FkSteering;
import org.waggle.search.sampler.LabelBeams;
import org.waggle.search.sampler.LabelSampler;
import org.waggle.search.sampler.MajorityVote;
import org.waggle.search.sampler.Prefixes;
import org.waggle.search.sampler.SelfEvaluationExamples;
import org.waggle.search.sampler.ValueAugmented;
import org.waggle.search.training.LambdaReturn;
import org.waggle.search.training.RankingReward;
import org.waggle.search.training.SearchEvaluator;
import org.waggle.search.training.ValueReward;

/** The components and methods for search at inference time. */
public final class SearchPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.addMethods(SearchPlugin.class)
                .add(Sampler.class, "best-of-n", BestOfN.class)
                .add(Sampler.class, "majority-vote", MajorityVote.class)
                .add(Sampler.class, "fk-steering", FkSteering.class)
                .add(Sampler.class, "vas", ValueAugmented.class)
                .add(Sampler.class, "early-rejection", EarlyRejection.class)
                .add(Sampler.class, "labels", LabelSampler.class)
                .add(Sampler.class, "label-beams", LabelBeams.class)
                .add(Sampler.class, "adaptive-compute", AdaptiveCompute.class)
                .add(Sampler.class, "self-evaluation-examples", SelfEvaluationExamples.class)
                .add(Sampler.class, "econ-prover", Prefixes.class)
                .add(Reward.class, "value", ValueReward.class)
                .add(Reward.class, "ranking", RankingReward.class)
                .add(Objective.class, "lambda-return", LambdaReturn.class)
                .add(Evaluator.class, "search", SearchEvaluator.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
