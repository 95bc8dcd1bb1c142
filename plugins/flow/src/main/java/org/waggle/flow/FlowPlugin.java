package org.waggle.flow;

import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Evaluator;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Plugin;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;
import org.waggle.flow.method.Extremes;
import org.waggle.flow.method.GaussianKl;
import org.waggle.flow.method.GranularAdvantage;
import org.waggle.flow.method.Hierarchical;
import org.waggle.flow.method.PerPrompt;
import org.waggle.flow.method.ReferencePairs;
import org.waggle.flow.method.RpoLoss;
import org.waggle.flow.method.TreeLoss;
import org.waggle.flow.reward.Brightness;
import org.waggle.flow.reward.ClipSimilarity;
import org.waggle.flow.reward.Diversity;
import org.waggle.flow.reward.Frames;
import org.waggle.flow.reward.ImageClassifier;
import org.waggle.flow.reward.ImageJudge;
import org.waggle.flow.reward.JpegSize;
import org.waggle.flow.sampler.Branching;
import org.waggle.flow.sampler.Editing;
import org.waggle.flow.sampler.Granular;
import org.waggle.flow.sampler.NoiseOptimization;
import org.waggle.flow.sampler.NoiseTree;
import org.waggle.flow.sampler.Sde;
import org.waggle.flow.sampler.Svdd;
import org.waggle.flow.sampler.TreeSampling;
import org.waggle.flow.sampler.WithReference;
import org.waggle.flow.task.DigitMatch;
import org.waggle.flow.task.Digits;
import org.waggle.flow.task.ImageFolder;
import org.waggle.flow.task.PointDensity;
import org.waggle.flow.task.Points;
import org.waggle.flow.task.PromptList;

/** The components and methods for diffusion and flow models. */
public final class FlowPlugin implements Plugin {
    @Override
    public void register(ComponentRegistry registry) {
        registry.addMethods(FlowPlugin.class)
                .add(Task.class, "prompts", PromptList.class)
                .add(Task.class, "image-folder", ImageFolder.class)
                .add(Task.class, "digits", Digits.class)
                .add(Task.class, "points", Points.class)
                .add(Reward.class, "jpeg-size", JpegSize.class)
                .add(Reward.class, "brightness", Brightness.class)
                .add(Reward.class, "image-classifier", ImageClassifier.class)
                .add(Reward.class, "image-judge", ImageJudge.class)
                .add(Reward.class, "clip", ClipSimilarity.class)
                .add(Reward.class, "frames", Frames.class)
                .add(Reward.class, "digit-match", DigitMatch.class)
                .add(Reward.class, "point-density", PointDensity.class)
                .add(Evaluator.class, "diversity", Diversity.class)
                .add(Sampler.class, "sde", Sde.class)
                .add(Sampler.class, "granular", Granular.class)
                .add(Sampler.class, "noise-tree", NoiseTree.class)
                .add(Sampler.class, "branching", Branching.class)
                .add(Sampler.class, "editing", Editing.class)
                .add(Sampler.class, "with-reference", WithReference.class)
                .add(Sampler.class, "svdd", Svdd.class)
                .add(Sampler.class, "dts", TreeSampling.class)
                .add(Sampler.class, "reno", NoiseOptimization.class)
                .add(Composer.class, "hierarchical", Hierarchical.class)
                .add(AdvantageEstimator.class, "per-prompt", PerPrompt.class)
                .add(AdvantageEstimator.class, "granular", GranularAdvantage.class)
                .add(Selector.class, "extremes", Extremes.class)
                .add(Selector.class, "reference-pairs", ReferencePairs.class)
                .add(Objective.class, "gaussian-kl", GaussianKl.class)
                .add(Objective.class, "tree-rpo", TreeLoss.class)
                .add(Objective.class, "rpo", RpoLoss.class);
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
