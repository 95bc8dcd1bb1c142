package org.waggle.executor.contract;

import static org.waggle.executor.learn.objective.KlEstimator.K3;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.waggle.common.data.Precision;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.common.recipe.Penalty;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.recipe.RecipeTask;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.Examples;
import org.waggle.executor.learn.advantage.BatchMean;
import org.waggle.executor.learn.advantage.ConstantBaseline;
import org.waggle.executor.learn.advantage.GeneralizedAdvantage;
import org.waggle.executor.learn.advantage.GroupMean;
import org.waggle.executor.learn.advantage.LeaveOneOut;
import org.waggle.executor.learn.advantage.MaskTruncated;
import org.waggle.executor.learn.advantage.NoAdvantage;
import org.waggle.executor.learn.advantage.NormalizeThenSum;
import org.waggle.executor.learn.advantage.RunningMean;
import org.waggle.executor.learn.advantage.TopEntropyTokens;
import org.waggle.executor.learn.objective.ActorCritic;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.BinaryCrossEntropy;
import org.waggle.executor.learn.objective.BradleyTerry;
import org.waggle.executor.learn.objective.ClippedRatio;
import org.waggle.executor.learn.objective.ClippedSequenceRatio;
import org.waggle.executor.learn.objective.ClippedWeight;
import org.waggle.executor.learn.objective.CrossEntropy;
import org.waggle.executor.learn.objective.Divergence;
import org.waggle.executor.learn.objective.Dpo;
import org.waggle.executor.learn.objective.EntropyBonus;
import org.waggle.executor.learn.objective.Hinge;
import org.waggle.executor.learn.objective.Ipo;
import org.waggle.executor.learn.objective.Kto;
import org.waggle.executor.learn.objective.Orpo;
import org.waggle.executor.learn.objective.PolicyGradient;
import org.waggle.executor.learn.objective.Raft;
import org.waggle.executor.learn.objective.RaftPlusPlus;
import org.waggle.executor.learn.objective.Simpo;
import org.waggle.executor.learn.objective.Slic;
import org.waggle.executor.learn.objective.SoftClippedRatio;
import org.waggle.executor.learn.objective.SquaredError;
import org.waggle.executor.learn.objective.TwoSidedClip;
import org.waggle.executor.learn.selector.AboveThreshold;
import org.waggle.executor.learn.selector.All;
import org.waggle.executor.learn.selector.BestAndWorst;
import org.waggle.executor.learn.selector.BestOfGroup;
import org.waggle.executor.learn.selector.DropZeroVariance;
import org.waggle.executor.learn.selector.MicroBatchMeans;
import org.waggle.executor.learn.selector.None;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.task.Addition;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.Blank;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.Decontamination;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.prompt.task.Table;
import org.waggle.executor.rollout.allocator.DynamicSampling;
import org.waggle.executor.rollout.allocator.Fixed;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.rollout.episode.JavaEnvironment;
import org.waggle.executor.rollout.inference.Prompting;
import org.waggle.executor.score.composer.Gated;
import org.waggle.executor.score.composer.NoReward;
import org.waggle.executor.score.composer.Shaped;
import org.waggle.executor.score.composer.Shaping;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.environment.GymEnvironment;
import org.waggle.executor.score.environment.TrlEnvironment;
import org.waggle.executor.score.evaluator.AllRewards;
import org.waggle.executor.score.evaluator.ByColumn;
import org.waggle.executor.score.evaluator.Drift;
import org.waggle.executor.score.evaluator.Greedy;
import org.waggle.executor.score.evaluator.MajorityAtK;
import org.waggle.executor.score.evaluator.MeanScore;
import org.waggle.executor.score.evaluator.PassAtK;
import org.waggle.executor.score.evaluator.RewardAccuracy;
import org.waggle.executor.score.reward.Column;
import org.waggle.executor.score.reward.Ensemble;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.FormatTags;
import org.waggle.executor.score.reward.Inverted;
import org.waggle.executor.score.reward.JsonMatch;
import org.waggle.executor.score.reward.JsonSchemaMatch;
import org.waggle.executor.score.reward.Length;
import org.waggle.executor.score.reward.Numeric;
import org.waggle.executor.score.reward.RandomReward;
import org.waggle.executor.score.reward.Regex;
import org.waggle.executor.score.reward.external.HttpReward;
import org.waggle.executor.score.reward.external.JavaReward;
import org.waggle.executor.score.reward.external.OwnReward;
import org.waggle.executor.score.reward.external.PythonReward;
import org.waggle.executor.score.reward.external.TrlReward;
import org.waggle.executor.score.reward.judge.JudgeReasoning;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.VerdictForm;
import org.waggle.executor.score.reward.math.MathAnswer;
import org.waggle.executor.score.reward.model.ModelReward;
import org.waggle.executor.swarm.Adaptive;
import org.waggle.executor.swarm.TopReward;
import org.waggle.executor.swarm.Uniform;
import org.waggle.executor.swarm.UniformUnfiltered;
import org.waggle.executor.text.tokenizer.Truncation;

/** An instance of every component of this module. Add a new component here to run its contract tests. */
final class ExampleComponents {
    private static final WeightedSum SUM = new WeightedSum(Map.of(Examples.CHANNEL, 0.5, "other", -2.0));

    static final List<Component> ALL = List.of(
            new Addition(10, 99, 99, "{a}+{b}=", 256, 0.5),
            new Addition(0, 999_999_999, 999_999_999, "What is {a} + {b}?", 1000, 0.5),
            new Dataset(
                    "data",
                    DataFormat.JSONL,
                    Map.of("prompt", "question", "answer", "answer"),
                    Map.of("answer", "#### (.+)"),
                    new HeldOut.Share(0.1),
                    512,
                    BadRowAction.DROP,
                    BadRowAction.REFUSE,
                    new Decontamination.None(),
                    Truncation.NONE,
                    new Preprocessing.Standard(),
                    "",
                    "",
                    ""),
            new HeldOut.Share(0.1),
            new HeldOut.Count(50),
            new HeldOut.Marked(),
            new Table(
                    "sales.questions",
                    "",
                    Map.of("prompt", "question", "answer", "answer"),
                    Map.of(),
                    new HeldOut.Rows("", "SELECT * FROM tests", List.of()),
                    512,
                    BadRowAction.DROP,
                    BadRowAction.REFUSE,
                    new Decontamination.None(),
                    Truncation.NONE,
                    new Preprocessing.Standard(),
                    "",
                    "",
                    ""),
            new Query(
                    "SELECT prompt, completion FROM rollouts",
                    Map.of("prompt", "prompt", "completion", "completion"),
                    Map.of(),
                    512,
                    BadRowAction.DROP,
                    BadRowAction.DROP,
                    Truncation.NONE,
                    true),
            new RecipeTask(),
            new Blank(32),
            new TrlEnvironment(
                    "tools.py", List.of("lookup"), "Shop", 3, TrlEnvironment.AsyncCalls.LAST, true, 2, "", 5),
            new GymEnvironment("game.py", "Game", GymEnvironment.Cumulative.TRUE, false, 2, "", 5),
            new HeldOut.Rows("sales.validation", "", List.of("sales.tests")),
            new HeldOut.Files("data"),
            new HeldOut.Named(Map.of("easy", new HeldOut.Files("data"))),
            new Preprocessing.Standard(),
            new Preprocessing.Trl(true, false, true, Packing.BFD, Packing.NONE, 0, 0),
            new Decontamination.None(),
            new Decontamination.NGrams(0.3, 13, "benchmarks/*.jsonl"),
            new ExactMatch(false, UnfinishedReasoning.ZERO, false),
            new Column("answer"),
            new Numeric(0.01, false, Numeric.Reading.WHOLE, UnfinishedReasoning.ZERO),
            new Numeric(0, true, Numeric.Reading.LAST, UnfinishedReasoning.ZERO),
            new FormatTags(List.of("think", "answer"), UnfinishedReasoning.ZERO),
            new JsonMatch(List.of("prices"), UnfinishedReasoning.ZERO),
            new JsonSchemaMatch("{\"type\": \"integer\"}", UnfinishedReasoning.ZERO),
            new HttpReward("http://localhost/score", Map.of("Authorization", "Bearer ${JUDGE}"), 10, 2),
            new Inverted(new ExactMatch(false, UnfinishedReasoning.ZERO, false)),
            new RandomReward(0.5),
            new JavaReward(OwnReward.class.getName()),
            new JavaEnvironment(Environment.None.class.getName()),
            new Length(2, 3, 4),
            new Finished(),
            new EnvironmentReward(""),
            new Ensemble(
                    List.of(
                            new ExactMatch(false, UnfinishedReasoning.ZERO, false),
                            new Inverted(new ExactMatch(false, UnfinishedReasoning.ZERO, false))),
                    Ensemble.Aggregate.SAMPLE),
            new MathAnswer(UnfinishedReasoning.ZERO),
            new ModelReward(
                    "scorer",
                    Prompting.AUTO,
                    "{prompt}",
                    Precision.FLOAT32,
                    1,
                    "",
                    ModelReward.Output.LOGIT,
                    ModelReward.Heads.AUTO,
                    "",
                    ModelReward.OfSteps.LEAST,
                    EncoderInput.AUTO,
                    false,
                    Quantization.AUTO),
            new JudgeReward(
                    "judge",
                    "Right?",
                    "",
                    Map.of(),
                    JsonNodeFactory.instance.objectNode(),
                    600,
                    6,
                    32,
                    new VerdictForm.YesNo(),
                    false,
                    false,
                    "",
                    1,
                    Examples.SAMPLING,
                    true,
                    "",
                    "",
                    Prompting.AUTO,
                    Map.of(),
                    Precision.BFLOAT16,
                    1,
                    JudgeReasoning.BRIEF,
                    Quantization.AUTO,
                    SlotPlanner.AUTO,
                    true),
            new VerdictForm.YesNo(),
            new VerdictForm.Grade(1, 10),
            new PythonReward("rewards.py", "score", "python3", 5),
            new TrlReward("rewards.py", "score", "", 5, TrlReward.Messages.TEXT, TrlReward.Location.EXECUTORS),
            new Regex("[0-9]+", Regex.Extent.WHOLE, UnfinishedReasoning.ZERO),
            SUM,
            new Gated("other", 1, Penalty.of(0), SUM),
            new NoReward(),
            new Shaped(Map.of("other", new Shaping(Shaping.Divisor.TOKENS, 2, 1, -1, 1)), SUM),
            new Fixed(1),
            new Fixed(8),
            new DynamicSampling(2, 4),
            new All(),
            new MicroBatchMeans(2, true),
            new None(),
            new Adaptive(5, 1),
            new TopReward(),
            new Uniform(),
            new UniformUnfiltered(),
            new DropZeroVariance(),
            new BestOfGroup(0.5, false, List.of(), List.of()),
            new BestAndWorst(0.5),
            new AboveThreshold(0, false, List.of(), List.of()),
            new GroupMean(GroupMean.Deviation.NONE, 1e-4),
            new GroupMean(GroupMean.Deviation.SAMPLE, 1e-4),
            new GroupMean(GroupMean.Deviation.POPULATION, 1e-6),
            new GroupMean(GroupMean.Deviation.BATCH, 1e-4),
            new LeaveOneOut(0),
            new MaskTruncated(new LeaveOneOut(0)),
            new NoAdvantage(),
            new BatchMean(1e-8),
            new NormalizeThenSum(1e-4),
            new ConstantBaseline(0.5),
            new TopEntropyTokens(0.2, new LeaveOneOut(0)),
            new RunningMean(),
            new GeneralizedAdvantage(1, 0.95, true, 0, "", false),
            new GeneralizedAdvantage(1, 0.95, true, 0, "", true),
            new GeneralizedAdvantage(0.9, 0, false, 0, "", false),
            new ClippedRatio(Aggregation.SEQUENCE_MEAN, 0.2, 0.28, 0.04, false, K3),
            new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3),
            new TwoSidedClip(Aggregation.TOKEN_MEAN, 0.2, 0.2, 1.5, 0, false, K3),
            new TwoSidedClip(Aggregation.SEQUENCE_MEAN, 0.2, 0.3, 1.15, 0.04, false, K3),
            new ClippedSequenceRatio(Aggregation.SEQUENCE_MEAN, 0.5, 0.5, 0.04, false, true, K3),
            new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0.5, true, K3),
            new ClippedSequenceRatio(Aggregation.SEQUENCE_MEAN, 0.5, 0.5, 0.5, true, false, K3),
            new ClippedWeight(Aggregation.TOKEN_MEAN, 1.2, 0.04, false, K3),
            new SoftClippedRatio(Aggregation.SEQUENCE_MEAN, 1, 1.05, 0.04, false, K3),
            new EntropyBonus(
                    new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3), 0.01, Aggregation.SEQUENCE_MEAN),
            new BradleyTerry(),
            new BradleyTerry(3, 0),
            new BradleyTerry(1, 0.1),
            new BinaryCrossEntropy(),
            new SquaredError(List.of("helpfulness", "correctness", "verbosity"), 4),
            new ActorCritic(
                    new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3),
                    0.1,
                    0.2,
                    Aggregation.SEQUENCE_MEAN,
                    true,
                    1e-3),
            new Kto(0.1, 1, 1, false, true, 8),
            new Kto(0.5, 1.3, 0.7, false, false, 1),
            new Divergence(0.5),
            new EntropyBonus(new Divergence(1), 0.1, Aggregation.TOKEN_MEAN),
            new Dpo(0.05),
            new Dpo(5, true),
            new Dpo(0.5, false, 2),
            new Ipo(0.1),
            new Hinge(0.01),
            new Slic(0.01),
            new Simpo(2, 0.5),
            new Orpo(0.1, 1),
            new PolicyGradient(Aggregation.TOKEN_MEAN),
            new Raft(Aggregation.FIXED_LENGTH_MEAN),
            new RaftPlusPlus(Aggregation.TOKEN_MEAN, 0.2),
            new CrossEntropy(),
            new Greedy(4, Examples.CHANNEL, 1, 8, List.of()),
            new RewardAccuracy(4, 4, Examples.CHANNEL, Examples.CHANNEL, Examples.SAMPLING),
            new MeanScore(4, 4, Examples.CHANNEL, Examples.SAMPLING),
            new AllRewards(4, 4, Map.of(Examples.CHANNEL, 1.0), Examples.SAMPLING),
            new Drift(new MeanScore(4, 4, Examples.CHANNEL, Examples.SAMPLING)),
            new PassAtK(4, 4, List.of(1, 2, 4), Examples.CHANNEL, 1, Examples.SAMPLING),
            new ByColumn(
                    "kind", List.of("bf"), new PassAtK(4, 4, List.of(1, 2, 4), Examples.CHANNEL, 1, Examples.SAMPLING)),
            new MajorityAtK(4, 4, List.of(1, 4), Examples.CHANNEL, 1, "[0-9]+", Examples.SAMPLING),
            new PassAtK(4, 1, List.of(1), Examples.CHANNEL, 1, new SamplingSettings(0, 0, 1, 0, 8)));

    private ExampleComponents() {}

    /** Those of one axis. */
    static <A> Stream<A> of(Class<A> axis) {
        return ALL.stream().filter(axis::isInstance).map(axis::cast);
    }
}
