package org.waggle.driver.train.phase;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.executor.learn.objective.KlEstimator.K3;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Records;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.AdapterRecipe;
import org.waggle.common.recipe.CheckpointRecipe;
import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.recipe.Criterion;
import org.waggle.common.recipe.EarlyStopping;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.GradientCheckpointing;
import org.waggle.common.recipe.GradientTransport;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.LastBatch;
import org.waggle.common.recipe.MalformedCalls;
import org.waggle.common.recipe.ModelRecipe;
import org.waggle.common.recipe.Offload;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.PlacementRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RecipeTask;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.ReferenceRecipe.Initial;
import org.waggle.common.recipe.ReferenceRecipe.None;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.recipe.ScheduleRecipe;
import org.waggle.common.recipe.ScheduledRecipe;
import org.waggle.common.recipe.TuningRecipe;
import org.waggle.common.recipe.ValidationRecipe;
import org.waggle.common.recipe.WarningsRecipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.learn.advantage.LeaveOneOut;
import org.waggle.executor.learn.advantage.NoAdvantage;
import org.waggle.executor.learn.objective.Aggregation;
import org.waggle.executor.learn.objective.ClippedRatio;
import org.waggle.executor.learn.objective.CrossEntropy;
import org.waggle.executor.learn.objective.Dpo;
import org.waggle.executor.learn.objective.Slic;
import org.waggle.executor.learn.selector.All;
import org.waggle.executor.learn.selector.BestAndWorst;
import org.waggle.executor.prompt.task.Addition;
import org.waggle.executor.prompt.task.Blank;
import org.waggle.executor.rollout.allocator.Fixed;
import org.waggle.executor.rollout.sampler.PlainSampler;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.evaluator.PassAtK;
import org.waggle.executor.score.reward.ExactMatch;

/** Built-in components that don't go together are found before a run starts. */
class ContradictionsTest {
    private static final SamplingSettings SAMPLING = new SamplingSettings(1, 0, 1, 0, 8);
    private static final OptimizerRecipe OPTIMIZER =
            new OptimizerRecipe(1e-3, 0.9, 0.95, 1e-8, 0, 1, new ScheduleRecipe(ScheduleRecipe.Shape.CONSTANT, 0, 0));

    private static List<String> problems(int groupSize, String weighted, String channel, double klCoefficient) {
        PhaseRecipe phase = new Reinforcement(
                "rl",
                "policy",
                1,
                0,
                new LastBatch.Auto(),
                1,
                new Fixed(groupSize),
                new PlainSampler(SAMPLING),
                new WeightedSum(Map.of(weighted, 1.0)),
                FailedReward.STOP,
                new LeaveOneOut(0),
                new All(),
                1,
                1,
                false,
                0,
                new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, klCoefficient, false, K3),
                new ReferenceRecipe.None(),
                new CorrectionRecipe.None(),
                OPTIMIZER,
                Interval.of(0),
                EarlyStopping.NONE,
                new RecipeTask(),
                Reinforcement.Completions.DRAWN,
                Map.of());
        return problems(phase, new Addition(0, 9, 9, "{a}+{b}=", 10, 0), channel);
    }

    private static List<String> problems(PhaseRecipe phase, Task task, String channel) {
        return problems(phase, task, Map.of("exact", new ExactMatch(false, UnfinishedReasoning.ZERO, false)), channel);
    }

    private static EngineRecipe engine() {
        return new EngineRecipe(
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                GradientTransport.FLOAT32,
                4,
                0,
                1,
                GradientCheckpointing.FALSE,
                Offload.AUTO,
                1,
                Precision.FLOAT32,
                true,
                1,
                PlacementRecipe.AUTO,
                "2");
    }

    private static List<String> problems(PhaseRecipe phase, Task task, Map<String, Reward> rewards, String channel) {
        return new Recipe(
                        "run",
                        1,
                        Map.of(
                                "policy",
                                new ModelRecipe.Pretrained(
                                        "folder", new PromptRecipe.Plain(), new AdapterRecipe.None(), List.of())),
                        task,
                        new Environment.None(),
                        new EpisodeRecipe(10, 0, 256, 2048, 0, MalformedCalls.OBSERVE),
                        rewards,
                        Map.of("held-out", new PassAtK(10, 1, List.of(1), channel, 1, SAMPLING)),
                        new ValidationRecipe(
                                ValidationRecipe.Scope.NEVER,
                                0,
                                0,
                                8,
                                ValidationRecipe.Average.EXAMPLES,
                                ValidationRecipe.Initial.NEVER,
                                1),
                        engine(),
                        new CheckpointRecipe(
                                Interval.of(1), 1, "", Criterion.Better.AUTO, CheckpointRecipe.Result.LAST, 0),
                        Map.of(),
                        new ExchangeRecipe.None(),
                        new ScheduledRecipe.None(),
                        List.of(),
                        new RolloutsRecipe.Local(),
                        new WarningsRecipe(false, List.of()),
                        new TuningRecipe.None(),
                        List.of(phase))
                .contradictions().stream().map(Term::plain).toList();
    }

    @Test
    void aSoundRecipeHasNone() {
        assertThat(problems(2, "exact", "exact", 0)).isEmpty();
    }

    @Test
    void allAreToldTogether() {
        assertThat(problems(1, "exakt", "right", 0.1))
                .containsExactlyInAnyOrder(
                        "Invalid phases.rl.allocator: groups of 1 (must be >= 2: the advantage compares the"
                                + " completions of a problem)",
                        "Invalid phases.rl.composer: weights of [exakt] (must list exactly these rewards: [exact])",
                        "Invalid phases.rl.reference: none (must not be none: the objective needs a reference policy)",
                        "Invalid evaluators.held-out: channel right (must be one of the rewards [exact])");
    }

    @Test
    void aPhaseWithRewardsNeedsOne() {
        assertThat(problems(rl(new All()), new Addition(0, 9, 9, "{a}+{b}=", 10, 0), Map.of(), "exact"))
                .contains("Missing value: rewards (phase rl needs at least one)");
    }

    @Test
    void pairsGoWithObjectivesAndTasksThatKnowThem() {
        Addition sums = new Addition(0, 9, 9, "{a}+{b}=", 10, 0);
        Initial initial = new Initial();
        None none = new None();
        assertThat(problems(pairs(new Dpo(0.1), initial), sums, "exact")).isEmpty();
        assertThat(problems(pairs(new Slic(1), none), sums, "exact")).isEmpty();
        assertThat(problems(pairs(new TypicalObjective(false), initial), sums, "exact"))
                .isEmpty();
        assertThat(problems(pairs(new TypicalObjective(true), initial), sums, "exact"))
                .containsExactly("Invalid phases.pairs.objective: it needs a completion from the policy (must be in a"
                        + " phase of type rl, which samples one)");
        assertThat(problems(pairs(new CrossEntropy(), none), new Blank(32), "exact"))
                .containsExactlyInAnyOrder(
                        "Invalid phases.pairs.objective: it trains on single completions (must be a pairwise"
                                + " objective)",
                        "Invalid phases.pairs: pairs (must have a task with preference pairs: columns chosen and"
                                + " rejected, or others mapped to these roles in task.columns; for rated completions, use the method attribute-reward-model and list the ratings in task.columns, or pair them with SQL)");
        assertThat(problems(pairs(new Dpo(0.1), none), sums, "exact"))
                .containsExactly(
                        "Invalid phases.pairs.reference: none (must not be none: the objective needs a reference"
                                + " policy)");
        assertThat(problems(
                        new Supervised(
                                "sft",
                                "policy",
                                1,
                                0,
                                10,
                                new LastBatch.Auto(),
                                1,
                                new Slic(1),
                                OPTIMIZER,
                                Interval.of(0),
                                EarlyStopping.NONE,
                                new RecipeTask()),
                        sums,
                        "exact"))
                .containsExactly("Invalid phases.sft.objective: it is pairwise (must train on single completions)");
    }

    private static PhaseRecipe pairs(Objective objective, ReferenceRecipe reference) {
        return new Pairs(
                "pairs",
                "policy",
                1,
                0,
                10,
                new LastBatch.Auto(),
                1,
                objective,
                reference,
                OPTIMIZER,
                Interval.of(0),
                EarlyStopping.NONE,
                new RecipeTask());
    }

    @Test
    void anObjectiveThatComparesWantsASelectorOfPairs() {
        assertThat(problems(rl(new All()), new Addition(0, 9, 9, "{a}+{b}=", 10, 0), "exact"))
                .containsExactly(
                        "Invalid phases.rl.selector: it does not select pairs (must select pairs for a pairwise"
                                + " objective)");
        assertThat(problems(rl(new BestAndWorst(0.5)), new Addition(0, 9, 9, "{a}+{b}=", 10, 0), "exact"))
                .isEmpty();
    }

    @Test
    void aCorrectionWorksWithSeveralUpdatesButNotWithRecordedCompletions() {
        Reinforcement phase =
                (Reinforcement) rl(new All(), new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3), 2);
        Task task = new Addition(0, 9, 9, "{a}+{b}=", 10, 0);

        assertThat(problems(phase, task, "exact")).isEmpty();
        assertThat(problems(Records.with(phase, "completions", Reinforcement.Completions.RECORDED), task, "exact"))
                .contains("Invalid phases.rl.correction: truncated (must be none with recorded completions: their"
                        + " importance ratios already use the sampler's probabilities)");
    }

    @Test
    void moreMiniBatchesThanProblemsNeedSplitGroups() {
        Reinforcement whole =
                (Reinforcement) rl(new All(), new ClippedRatio(Aggregation.TOKEN_MEAN, 0.2, 0.2, 0, false, K3), 1);
        Reinforcement split = Records.with(whole, "split-groups", true);
        Task task = new Addition(0, 9, 9, "{a}+{b}=", 10, 0);

        assertThat(problems(Records.with(split, "mini-batches", 2), task, "exact"))
                .isEmpty();
        assertThat(problems(Records.with(whole, "mini-batches", 2), task, "exact"))
                .containsExactly(
                        "Invalid phases.rl.mini-batches: 2 (must be at most its 1 problems, unless split-groups is true)");
        assertThat(problems(Records.with(split, "mini-batches", 3), task, "exact"))
                .containsExactly("Invalid phases.rl.mini-batches: 3 (must be at most its 2 completions)");
        assertThat(problems(Records.with(split, "objective", new Slic(1)), task, "exact"))
                .anyMatch(problem -> problem.contains("split-groups: true (must be false: the objective compares"));
    }

    private static PhaseRecipe rl(Selector selector) {
        return rl(selector, new Slic(1), 1);
    }

    private static PhaseRecipe rl(Selector selector, Objective objective, int epochs) {
        return new Reinforcement(
                "rl",
                "policy",
                1,
                0,
                new LastBatch.Auto(),
                1,
                new Fixed(2),
                new PlainSampler(SAMPLING),
                new WeightedSum(Map.of("exact", 1.0)),
                FailedReward.STOP,
                new NoAdvantage(),
                selector,
                epochs,
                1,
                false,
                0,
                objective,
                new None(),
                epochs == 1 ? new CorrectionRecipe.None() : new CorrectionRecipe.Truncated(2),
                OPTIMIZER,
                Interval.of(0),
                EarlyStopping.NONE,
                new RecipeTask(),
                Reinforcement.Completions.DRAWN,
                Map.of());
    }
}
