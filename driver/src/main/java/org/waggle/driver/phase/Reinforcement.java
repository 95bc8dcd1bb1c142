package org.waggle.driver.phase;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Auto;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.Later;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;
import org.waggle.driver.replay.RecordedStage;
import org.waggle.driver.replay.RecordedTask;
import org.waggle.driver.stage.RunContext;
import org.waggle.driver.stage.SampleStore;
import org.waggle.executor.guard.Guarded;
import org.waggle.executor.policy.ModelSpec;
import org.waggle.executor.policy.TokenizerCache;
import org.waggle.executor.rollout.PromptRoom;
import org.waggle.executor.selector.None;
import org.waggle.executor.task.Query;

/** Reinforcement learning: rollout, reward, advantage, selection, update. */
@Doc("Reinforcement learning: rollouts are scored, given advantages, selected and trained on.")
public record Reinforcement(
        @Doc("Name of the phase in metrics and progress; its type unless said.")
        String name,

        @Auto(Choice.MODEL) @Doc("Name of the model that is trained.")
        String model,

        @Default("200") @Doc("Number of steps: rollouts with the updates that they feed.")
        int steps,

        @Default("32") @Doc("Problems of one step.") int problems,

        @Default("fixed") @Doc("How many completions each problem gets.")
        Allocator allocator,

        @Default("plain") @Doc("How completions are sampled.")
        Sampler sampler,

        @Default("weighted-sum") @Doc("How the reward channels become one reward.")
        Composer composer,

        @Default("stop")
        @Doc(
                "What a reward that fails on a completion means: stop ends the run, drop leaves the completion out, with the reason in the table and reward/dropped in the metrics.")
        FailedReward failedRewards,

        @Default("group-mean") @Doc("How rewards become advantages.")
        AdvantageEstimator advantage,

        @Default("drop-zero-variance") @Doc("Which completions are trained on.")
        Selector selector,

        @Default("1") @Doc("Passes over the selected completions.")
        int epochs,

        @Default("1") @Doc("Updates of one pass.") int miniBatches,

        @Default("clipped-ratio") @Doc("Loss that is descended.")
        Objective objective,

        @Auto(Choice.REFERENCE) @Doc("Policy that the objective compares with, such as for a KL penalty.")
        ReferenceRecipe reference,

        @Default("none") @Doc("What is done about the sampler's probabilities being slightly other than the trainer's.")
        CorrectionRecipe correction,

        @Default("{}") @Doc("How updates are made.") OptimizerRecipe optimizer,

        @Default("20") @Doc("Steps between evaluations; 0 evaluates at the end only.")
        int evaluateEvery,

        @Later @Default("recipe") @Doc("Where its training problems come from; evaluators ask those of the recipe.")
        Task task,

        @Later
        @Default("drawn")
        @Doc(
                "Whether the policy draws completions, or it learns from recorded ones: those of the phase's query, with the tokens, probabilities and rewards that they had; or given ones, which the task has, are only judged.")
        Completions completions,

        @Later @Default("{}") @Doc("Reward channels by name, in place of the recipe's; {} for those.")
        Map<String, Reward> rewards)
        implements Phase {
    /** Where the completions of a step come from. */
    public enum Completions {
        /** The policy draws them, the allocator says how many. */
        DRAWN,
        /** The phase's query gives them. */
        RECORDED,
        /** The task has them: its pairs, or its replies. */
        GIVEN
    }

    /** Checks every range. */
    public Reinforcement {
        Phase.check(steps, evaluateEvery);
        Check.that(problems >= 1, "problems", problems, "must be >= 1");
        Check.that(epochs >= 1, "epochs", epochs, "must be >= 1");
        Check.that(miniBatches >= 1, "mini-batches", miniBatches, "must be >= 1");
        Recipe.requireChannels(rewards);
        rewards = Collections.unmodifiableSortedMap(new TreeMap<>(rewards));
    }

    @Override
    public boolean replays() {
        return completions == Completions.RECORDED;
    }

    @Override
    public boolean trains() {
        return !(selector instanceof None);
    }

    @Override
    public int updatesPerStep() {
        return epochs * miniBatches;
    }

    @Override
    public int problemsPerStep() {
        return problems;
    }

    @Override
    public Set<TrainingSignal> signals() {
        return Set.of(TrainingSignal.REWARDS);
    }

    @Override
    public Optional<SamplingSettings> sampling() {
        return completions == Completions.DRAWN ? Optional.of(sampler.settings()) : Optional.empty();
    }

    @Override
    public int completionsPerStep() {
        return completions == Completions.DRAWN
                ? problems * allocator.sizeOfEveryGroup().orElse(0)
                : 0;
    }

    @Override
    public Optional<FailedReward> failedReward() {
        return Optional.of(failedRewards);
    }

    @Override
    public ExperienceSource experience(RunContext context, SampleStore store, Exchange exchange) {
        return new ReinforcementSource(this, context, rollouts(context), store, exchange);
    }

    private Rollouts rollouts(RunContext context) {
        if (context.recipe().task() instanceof RecordedTask recorded) {
            return new RecordedRollouts(new RecordedStage(context, recorded.samples()));
        }
        return completions == Completions.GIVEN ? new GivenRollouts(this, context) : new PolicyRollouts(this, context);
    }

    @Override
    public void requireFits(ModelSpec model, Guarded<Task> task, Seed seed, long index, Problem problem) {
        if (sampling().isPresent()) {
            new PromptRoom(model, sampler.settings()).tokens(TokenizerCache.prompts(model), problem);
        }
    }

    @Override
    public List<String> contradictions(String key, NodeRecipe node) {
        String objection = composer.objection(node.rewards().keySet());
        return objection.isEmpty()
                ? List.of()
                : List.of("Invalid %s.rewards: composer of phase %s: %s".formatted(key, name, objection));
    }

    private List<String> contradictionsOfCompletions() {
        List<String> found = new ArrayList<>();
        if (replays() && !(task instanceof Query)) {
            found.add(
                    "Invalid phases.%s.completions: recorded (must have a task {type: query, sql: SELECT * FROM rollouts}, which gives them)"
                            .formatted(name));
        }
        if (completions == Completions.GIVEN && !(selector instanceof None)) {
            found.add(
                    "Invalid phases.%s.selector: it picks something (must be none with given completions: no policy drew them; pairs and sft learn from texts)"
                            .formatted(name));
        }
        return found;
    }

    /** A critic sees completions while the policy that draws them is open. */
    private List<String> contradictionsOfCritic(Recipe recipe) {
        boolean hasCritic = objective.values() > 0;
        if (hasCritic != advantage.usesCritic()) {
            return List.of((hasCritic
                            ? "Invalid phases.%s.advantage: it asks no critic (must be one that does, such as gae: the objective trains a critic)"
                            : "Invalid phases.%s.objective: it trains no critic (must be one that does, such as actor-critic: the advantage asks it)")
                    .formatted(name));
        }
        return hasCritic && (replays() || !(recipe.exchange() instanceof ExchangeRecipe.None))
                ? List.of(
                        "Invalid phases.%s: it learns from completions that others drew (must draw all itself: its critic judges them then)"
                                .formatted(name))
                : List.of();
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = Phase.super.contradictions(recipe);
        if (miniBatches > problems) {
            found.add("Invalid phases.%s.mini-batches: %d (must be at most its %d problems: a group stays whole)"
                    .formatted(name, miniBatches, problems));
        }
        found.addAll(contradictionsOfCompletions());
        found.addAll(contradictionsOfCritic(recipe));
        if (objective.comparesPairs() && !selector.picksPairs()) {
            found.add("Invalid phases.%s.selector: picks no pairs (must pick pairs: the objective compares them)"
                    .formatted(name));
        }
        if (recipe.rewards().isEmpty()) {
            found.add("Missing value: rewards (phase %s needs at least one)".formatted(name));
        }
        String objection = composer.objection(recipe.rewards().keySet());
        if (!objection.isEmpty()) {
            found.add("Invalid phases.%s.composer: %s".formatted(name, objection));
        }
        if ((updatesPerStep() > 1 || replays()) && !(correction instanceof CorrectionRecipe.None)) {
            found.add(
                    "Invalid phases.%s.correction: %s (must be none with %s: their ratios are to the sampler's own probabilities)"
                            .formatted(
                                    name,
                                    correction.getClass().getSimpleName().toLowerCase(Locale.ROOT),
                                    replays() ? "recorded completions" : updatesPerStep() + " updates a step"));
        }
        int groupSize = allocator.sizeOfEveryGroup().orElse(Integer.MAX_VALUE);
        if (groupSize < advantage.smallestGroup()) {
            found.add(
                    "Invalid phases.%s.allocator: groups of %d (must be >= %d: the advantage compares the completions of a problem)"
                            .formatted(name, groupSize, advantage.smallestGroup()));
        }
        return found;
    }
}
