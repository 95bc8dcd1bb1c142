package org.waggle.common.recipe.yaml;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class RecipeKeysTest {
    @Test
    void everyValueHasItsPath() {
        assertThat(RecipeKeys.of("recipe.yaml", """
                        seed: 1
                        evaluators: {}
                        phases:
                          - name: grpo
                            stop: ["=", 2]
                            sampler: {type: plain, settings: {max-tokens: 3}}
                        trackers:
                          - tensorboard
                          - {type: mlflow, experiment: ""}
                        """))
                .isEqualTo(Map.of(
                        "seed", "1",
                        "evaluators", "{}",
                        "phases.grpo.name", "grpo",
                        "phases.grpo.stop", "[=, 2]",
                        "phases.grpo.sampler.type", "plain",
                        "phases.grpo.sampler.settings.max-tokens", "3",
                        "trackers.0", "tensorboard",
                        "trackers.1.type", "mlflow",
                        "trackers.1.experiment", ""));
    }

    @Test
    void whatMayBeASecretIsLeftOut() {
        assertThat(RecipeKeys.of("recipe.yaml", """
                        rewards:
                          judge:
                            url: https://bee:honey@example.org/score?key=honey
                            headers: {Authorization: Bearer honey}
                            api-key: honey
                            key-value-heads: 2
                        task: s3a://hive/sums?.jsonl
                        """))
                .isEqualTo(Map.of(
                        "rewards.judge.url", "https://example.org/score",
                        "rewards.judge.key-value-heads", "2",
                        "task", "s3a://hive/sums?.jsonl"));
    }
}
