package org.waggle.curation.preference;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.api.java.JavaSparkContext;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.spi.Reward;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.files.ClusterResources;
import org.waggle.executor.model.Model;
import org.waggle.executor.rollout.inference.ComponentModels;
import org.waggle.executor.score.ScoreWorker;

/**
 * The rewards of a curation, ready for executors.
 *
 * @param workers in the order of {@link Criteria#rewards}
 * @param models the models that they load, without weights
 */
record CurationRewards(List<ScoreWorker> workers, List<Model> models) {
    /**
     * Validates the rewards' models, and makes their files available to the executors.
     *
     * @throws org.waggle.common.failure.RunException if one is missing or does not fit its reward
     */
    static CurationRewards of(Criteria criteria, JavaSparkContext spark, int timeoutSeconds) {
        Storage storage = HadoopSettings.storage(spark);
        List<Model> models = criteria.rewards().stream()
                .flatMap(recipe -> new ComponentModels(recipe).validated(storage).stream())
                .toList();
        List<ScoreWorker> workers = criteria.rewards().stream()
                .map(recipe -> ScoreWorker.of(
                        FewShotJudge.wrapping(new ClusterResources(spark).prepare(recipe)),
                        timeoutSeconds,
                        FailedReward.DROP,
                        new Seed(0)))
                .toList();
        return new CurationRewards(workers, models);
    }

    /** Returns the channels of all rewards, under distinct names. */
    Map<String, Reward> channels() {
        Map<String, Reward> channels = new TreeMap<>();
        workers.forEach(worker ->
                worker.channels().rewards().forEach((name, reward) -> channels.put(channels.size() + name, reward)));
        return channels;
    }

    /**
     * Returns whether rows may be read as conversations; false if any model is a decoder that was trained on plain-text
     * prompts.
     */
    boolean readConversations() {
        return models.stream()
                .map(Model::spec)
                .allMatch(spec -> spec.prompts() instanceof PromptRecipe.Chat || spec.isEncoder());
    }
}
