package org.waggle.driver.table;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.Composer;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.label.LabelType;
import org.waggle.driver.run.evaluation.Evaluation;
import org.waggle.driver.run.input.StoredCode;
import org.waggle.driver.run.input.StoredPaths;
import org.waggle.driver.run.resolve.LazySpark;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.score.composer.WeightedSum;
import org.waggle.executor.score.reward.Finished;
import org.waggle.executor.score.reward.JsonMatch;
import org.waggle.executor.score.reward.external.FunctionReward;
import org.waggle.executor.score.reward.external.HttpReward;
import org.waggle.executor.score.reward.external.JavaReward;
import org.waggle.executor.score.reward.external.TrainerState;
import org.waggle.executor.score.reward.judge.JudgeReward;

/**
 * Rewards that are ready to score texts on the executors.
 *
 * @param declared the rewards by name, as a recipe has them
 * @param bound the same, with their Python code
 */
record TextRewards(SortedMap<String, Reward> declared, SortedMap<String, Reward> bound) {
    static final TextRewards NONE = new TextRewards(new TreeMap<>(), new TreeMap<>());

    /** The name of the reward that compares a reply with the label. */
    static final String OF_LABEL = "json";

    /**
     * Reads the rewards that a user has stated.
     *
     * @param yaml one reward, several by name, or the rewards and the composer of a recipe
     * @throws RunException if one reads more of a completion than a table holds, and would get a made-up value
     */
    static RewardRecipe read(JavaSparkContext spark, String yaml) {
        RunResolutionContext context = new RunResolutionContext(HadoopSettings.storage(spark), spark.getConf());
        RewardRecipe recipe = new RecipeReader(PhasePlugin.components(), context).rewards("reward", yaml);
        recipe.rewards().forEach((name, reward) -> {
            if (readsEnding(reward)) {
                throw RunException.input(
                        "Cannot evaluate the reward %s: a text does not show how its completion or episode ended (leave"
                                + " it out of the evaluator's rewards)",
                        name);
            }
        });
        return recipe;
    }

    private static boolean readsEnding(Reward reward) {
        return !Components.find(reward, Finished.class).isEmpty()
                || !Components.find(reward, EnvironmentReward.class).isEmpty();
    }

    /** Prepares rewards whose code is in the user's files. */
    static TextRewards of(JavaSparkContext spark, RewardRecipe recipe) {
        return prepared(new ClusterResources(spark), recipe, Optional.empty());
    }

    /** Prepares those of a run's rewards that a text suffices for, with the run's code. Any other source has none. */
    static TextRewards ofRun(JavaSparkContext spark, String source) {
        Storage storage = HadoopSettings.storage(spark);
        RunFolders folders = new RunFolders(storage);
        if (source.isEmpty() || !folders.isRun(source)) {
            return NONE;
        }
        RunFolder run = folders.open(source);
        Recipe stored = new RecipeReader(PhasePlugin.components())
                .read(source + "/recipe.yaml", folders.recipe(source), List.of());
        Recipe recipe = Evaluation.ofRun(stored, new CheckpointStore(storage, run.checkpoints()));
        Map<String, Reward> rewards = new TreeMap<>(recipe.rewards());
        rewards.values().removeIf(TextRewards::readsEnding);
        if (rewards.isEmpty()) {
            return NONE;
        }
        RewardRecipe own = new StoredPaths(storage, run).resolve(new RewardRecipe(rewards, sum(rewards)));
        return prepared(new ClusterResources(spark, new StoredCode(storage, run).read(own)), own, Optional.of(run));
    }

    private static TextRewards prepared(ClusterResources resources, RewardRecipe recipe, Optional<RunFolder> run) {
        new ComponentModels(recipe).validated(HadoopSettings.storage(resources.spark()));
        // Never closed: the session is the caller's.
        LazySpark tables = new LazySpark(resources::spark, line -> {});
        try {
            SortedMap<String, Reward> declared =
                    tables.withTables(resources.prepare(recipe), run).channels();
            SortedMap<String, Reward> bound = new TreeMap<>(declared);
            bound.replaceAll((name, reward) -> (Reward) Components.replace(
                    reward, FunctionReward.class, function -> withCode(function, resources.stored())));
            return new TextRewards(declared, bound);
        } finally {
            tables.deleteOnExit();
        }
    }

    private static Reward withCode(FunctionReward function, Map<String, PythonCode> stored) {
        PythonCode code = stored.get(function.file());
        return code == null ? function.withCode() : function.bind(WorkerProgram.of(function, code), TrainerState.NONE);
    }

    /** Returns whether a reward may look at a prompt's images. Only Waggle's own rules are known not to. */
    boolean maySeeImages() {
        return Components.all(declared, Reward.class).stream()
                .anyMatch(reward -> reward instanceof JudgeReward judge
                        ? judge.showsImages()
                        : reward.kind().isLearned()
                                || reward instanceof FunctionReward
                                || reward instanceof HttpReward
                                || reward instanceof JavaReward
                                || !reward.getClass().getName().startsWith("org.waggle."));
    }

    /** Adds the rewards whose names are new. */
    TextRewards plus(TextRewards more) {
        TextRewards all = new TextRewards(new TreeMap<>(more.declared), new TreeMap<>(more.bound));
        all.declared.putAll(declared);
        all.bound.putAll(bound);
        return all;
    }

    /** Returns these rewards with {@link #OF_LABEL}, which replaces any that it would repeat. */
    TextRewards comparing(LabelType label) {
        Reward json = new JsonMatch(label.maps(), UnfinishedReasoning.ZERO);
        TextRewards all = NONE.plus(this);
        for (SortedMap<String, Reward> rewards : List.of(all.declared, all.bound)) {
            rewards.values().removeIf(JsonMatch.class::isInstance);
            Optional.ofNullable(rewards.put(OF_LABEL, json)).ifPresent(other -> rewards.put(OF_LABEL + "-2", other));
        }
        return all;
    }

    static Composer sum(Map<String, Reward> rewards) {
        return new WeightedSum(rewards.keySet().stream().collect(Collectors.toMap(name -> name, name -> 1.0)));
    }
}
