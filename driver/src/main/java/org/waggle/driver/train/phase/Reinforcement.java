package org.waggle.driver.train.phase;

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
import org.waggle.common.recipe.Conflict;
import org.waggle.common.recipe.CorrectionRecipe;
import org.waggle.common.recipe.EarlyStopping;
import org.waggle.common.recipe.ExchangeRecipe;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.LastBatch;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.OptimizerRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.ReferenceRecipe;
import org.waggle.common.recipe.SamplerFit;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.AdvantageEstimator;
import org.waggle.common.spi.Allocator;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Objective;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Sampler;
import org.waggle.common.spi.Selector;
import org.waggle.common.spi.Task;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ExperienceSource;
import org.waggle.driver.train.replay.RecordedStage;
import org.waggle.driver.train.replay.RecordedTask;
import org.waggle.driver.train.rollout.DatasetRollouts;
import org.waggle.driver.train.rollout.Exchange;
import org.waggle.driver.train.rollout.InitialCritic;
import org.waggle.driver.train.rollout.PolicyRollouts;
import org.waggle.driver.train.rollout.RecordedRollouts;
import org.waggle.driver.train.rollout.ReinforcementSource;
import org.waggle.driver.train.rollout.RolloutPhase;
import org.waggle.driver.train.rollout.Rollouts;
import org.waggle.driver.train.rollout.ServedRollouts;
import org.waggle.driver.train.stage.SampleStore;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.learn.advantage.NormalizeThenSum;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.learn.selector.Imitation;
import org.waggle.executor.learn.selector.None;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.task.Query;
import org.waggle.executor.rollout.ContextLengthCheck;
import org.waggle.executor.score.composer.NoReward;

@Doc("Reinforcement learning: generates completions, scores them, estimates advantages and updates the" + " policy.")
public record Reinforcement(
        String name,
        String model,

        @Doc("Number of training steps. Each generates one batch of rollouts and trains on it.")
        int steps,

        double passes,
        LastBatch lastBatch,

        @Default("32") @Doc("Batch size: prompts per step.") int problems,

        @Default("fixed") @Doc("Number of completions per prompt (group size), fixed or adaptive.")
        Allocator allocator,

        @Default("plain") @Doc("Generation settings.") Sampler sampler,

        @Default("weighted-sum") @Doc("Combines the reward channels into one reward.")
        Composer composer,

        @Default("stop")
        @Doc("Action when a reward fails: stop ends the run; drop skips the completion, records the reason in the"
                + " rollouts table and counts it in reward/dropped.")
        FailedReward failedRewards,

        @Default("group-mean") @Doc("Advantage estimator.") AdvantageEstimator advantage,

        @Default("drop-zero-variance") @Doc("Selects the completions to train on.")
        Selector selector,

        @Default("1") @Doc("Number of passes over each batch of rollouts (PPO epochs).")
        int epochs,

        @Default("1") @Doc("Number of mini-batches per pass, one optimizer update each.")
        int miniBatches,

        @Default("false")
        @Doc("Draws mini-batches from single completions instead of whole groups, so that an update can be smaller than"
                + " a group. Advantages still come from whole groups.")
        boolean splitGroups,

        @Default("0")
        @Doc("Optimizer updates after which the last step ends early, and over which the learning rate is scheduled; 0"
                + " for all of them.")
        int maxUpdates,

        @Default("clipped-ratio") @Doc("Loss function.") Objective objective,

        @Auto(Choice.REFERENCE) @Doc("Reference model for the KL penalty or a pairwise loss.")
        ReferenceRecipe reference,

        @Auto(Choice.CORRECTION)
        @Doc("Importance sampling correction for the mismatch between sampler and trainer probabilities."
                + " With several updates per step, it takes one more forward pass.")
        CorrectionRecipe correction,

        @Default("{}") OptimizerRecipe optimizer,

        Interval evaluateEvery,
        EarlyStopping earlyStopping,

        Task task,

        @Default("drawn")
        @Doc("Source of completions. By default the policy generates them; recorded replays the phase's query with"
                + " its stored tokens, log-probabilities and rewards; given only scores the dataset's completions.")
        Completions completions,

        @Default("{}") @Doc("Reward functions that replace the recipe's in this phase; {} uses the recipe's.")
        Map<String, Reward> rewards)
        implements Phase, RolloutPhase {
    /** Where the completions of a step come from. */
    public enum Completions {
        /** Sampled from the policy, in numbers set by the allocator. */
        DRAWN,
        /** Replayed from the phase's query over recorded rollouts. */
        RECORDED,
        /** Taken from the task's preference pairs or completions. */
        GIVEN
    }

    public Reinforcement {
        Phase.check(steps, passes);
        Check.that(problems >= 1, "problems", problems, "must be >= 1");
        Check.that(epochs >= 1, "epochs", epochs, "must be >= 1");
        Check.that(miniBatches >= 1, "mini-batches", miniBatches, "must be >= 1");
        Check.that(maxUpdates >= 0, "max-updates", maxUpdates, "must be >= 0");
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
    public boolean usesReference() {
        return objective.usesReference() || advantage.usesReference();
    }

    @Override
    public int updatesPerStep() {
        return epochs * miniBatches;
    }

    @Override
    public long updates() {
        return Math.min((long) steps * updatesPerStep(), maxUpdates == 0 ? Long.MAX_VALUE : maxUpdates);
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
    public boolean isRewarded() {
        return !(composer instanceof NoReward);
    }

    @Override
    public Set<String> validationMetrics(Recipe recipe) {
        return Validation.metrics(recipe, this);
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
        if (completions == Completions.GIVEN) {
            return new DatasetRollouts(this, context);
        }
        return context.servers()
                .<Rollouts>map(fleet -> new ServedRollouts(this, context, fleet))
                .orElseGet(() -> new PolicyRollouts(this, context));
    }

    @Override
    public void requireFits(ModelSpec model, Guarded<Task> task, Seed seed, long index, Problem problem) {
        if (sampling().isPresent()) {
            new ContextLengthCheck(model, sampler.settings()).tokens(TokenizerCache.prompts(model), problem);
        }
    }

    @Override
    public List<String> contradictions(String key, NodeRecipe node) {
        String error = composer.objection(node.rewards().keySet());
        return error.isEmpty()
                ? InitialCritic.contradictions(this, node.rewards())
                : List.of(Conflict.invalid(key + ".rewards", "composer of phase %s: %s", name, error));
    }

    private List<String> contradictionsOfCompletions() {
        List<String> found = new ArrayList<>();
        if (replays() && !(task instanceof Query)) {
            found.add(invalid(
                    "completions",
                    "recorded (must have a task {type: query, sql: SELECT * FROM rollouts}, which provides them)"));
        }
        if (completions == Completions.GIVEN && !(selector instanceof None)) {
            found.add(
                    invalid(
                            "selector",
                            "it selects completions for training (must be none with given completions: they were not sampled from a policy; use a pairs or sft phase to train on them)"));
        }
        return found;
    }

    private List<String> contradictionsOfMiniBatches() {
        String tooMany = "%d (must be at most its %d %s)";
        if (!splitGroups) {
            return miniBatches > problems
                    ? List.of(invalid(
                            "mini-batches", tooMany, miniBatches, problems, "problems, unless split-groups is true"))
                    : List.of();
        }
        if (objective.comparesPairs()) {
            return List.of(
                    invalid(
                            "split-groups",
                            "true (must be false: the objective compares the completions of a group, so an update needs them together)"));
        }
        return completionsPerStep() > 0 && miniBatches > completionsPerStep()
                ? List.of(invalid("mini-batches", tooMany, miniBatches, completionsPerStep(), "completions"))
                : List.of();
    }

    private List<String> contradictionsOfAdvantage(Recipe recipe) {
        if (advantage.usesReference() && !recipe.nodes().isEmpty()) {
            return List.of(invalid(
                    "advantage",
                    "it uses a reference policy (must not with nodes; set the objective's kl-coefficient instead)"));
        }
        if (NormalizeThenSum.lacksWeights(advantage, composer, recipe.rewards().keySet())) {
            return List.of(
                    invalid(
                            "composer",
                            "it is no weighted sum (must be weighted-sum: the advantage normalize-then-sum takes only its weights)"));
        }
        return InitialCritic.contradictions(this, recipe.rewards());
    }

    private List<String> contradictionsOfRewards(Recipe recipe) {
        List<String> found = new ArrayList<>();
        if (isRewarded() && recipe.rewards().isEmpty()) {
            found.add(Conflict.missing("rewards", "phase %s needs at least one".formatted(name)));
        }
        String error = !isRewarded() && trains() && divergence().isEmpty()
                ? "none (must combine the rewards, unless the objective is divergence)"
                : composer.objection(recipe.rewards().keySet());
        if (!error.isEmpty()) {
            found.add(invalid("composer", "%s", error));
        }
        if (selector instanceof Imitation imitation
                && !imitation.namesOnly(recipe.rewards().keySet())) {
            found.add(invalid(
                    "selector",
                    "its verifiers or graders (must be among %s)",
                    recipe.rewards().keySet()));
        }
        if (divergence().isPresent() && !(correction instanceof CorrectionRecipe.None)) {
            found.add(invalid("correction", "it weights advantages (must be none: a divergence has none)"));
        }
        if (UnpairedObjective.in(objective).isPresent()) {
            found.add(invalid("objective", "it trains on labels (must be in a phase of type labelled)"));
        }
        return found;
    }

    private List<String> contradictionsOfSampler(Recipe recipe) {
        return new SamplerFit(
                        recipe.engine().slots(),
                        allocator.sizeOfEveryGroup().orElse(1),
                        recipe.rewards().keySet())
                .contradictions("phases.%s.sampler".formatted(name), sampler);
    }

    /**
     * Checks the critic's settings. It computes values during rollout, so the policy must sample its own completions.
     */
    private List<String> contradictionsOfCritic(Recipe recipe) {
        boolean hasCritic = objective.trainsValueHead();
        if (hasCritic != advantage.usesCritic()) {
            return List.of(
                    hasCritic
                            ? invalid(
                                    "advantage",
                                    "it does not use a critic (must be one that does, such as gae: the objective trains a critic)")
                            : invalid(
                                    "objective",
                                    "it does not train a critic (must be one that does, such as actor-critic: the advantage needs one)"));
        }
        return hasCritic && (replays() || !(recipe.exchange() instanceof ExchangeRecipe.None))
                ? List.of(
                        Conflict.invalid(
                                "phases." + name,
                                "it trains on completions from other policies (must sample its own: the critic estimates values during rollout)"))
                : List.of();
    }

    @Override
    public List<String> contradictions(Recipe recipe) {
        List<String> found = Phase.super.contradictions(recipe);
        found.addAll(contradictionsOfMiniBatches());
        if (maxUpdates > 0 && (steps == BY_PASSES || maxUpdates <= (steps - 1L) * updatesPerStep())) {
            found.add(invalid(
                    "max-updates",
                    "%d (must fall in the last step: set steps to %d)",
                    maxUpdates,
                    (maxUpdates - 1) / updatesPerStep() + 1));
        }
        found.addAll(contradictionsOfCompletions());
        found.addAll(contradictionsOfCritic(recipe));
        found.addAll(contradictionsOfAdvantage(recipe));
        found.addAll(new ServerLimits(this, recipe.rollouts()).contradictions());
        found.addAll(new EnvironmentLimits(this, recipe).contradictions());
        found.addAll(contradictionsOfSampler(recipe));
        if (objective.comparesPairs() && !selector.picksPairs()) {
            found.add(invalid("selector", "it does not select pairs (must select pairs for a pairwise objective)"));
        }
        found.addAll(contradictionsOfRewards(recipe));
        if (replays() && !(correction instanceof CorrectionRecipe.None)) {
            found.add(invalid(
                    "correction",
                    "%s (must be none with recorded completions: their importance ratios already use the sampler's probabilities)",
                    correction.getClass().getSimpleName().toLowerCase(Locale.ROOT)));
        }
        int groupSize = allocator.sizeOfEveryGroup().orElse(Integer.MAX_VALUE);
        if (groupSize < advantage.smallestGroup()) {
            found.add(invalid(
                    "allocator",
                    "groups of %d (must be >= %d: the advantage compares the completions of a problem)",
                    groupSize,
                    advantage.smallestGroup()));
        }
        return found;
    }
}
