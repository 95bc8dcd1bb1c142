package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.FormerDefaults;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;

class FormerDefaultsTest {
    private static final String LIMITS =
            "limits: {max-table-rows: 1000000, max-result-rows: 10000, timeout-seconds: 10, memory-mib: 256}";
    private static final String GYM =
            "environment: {type: gym, file: game.py, factory: Game, cumulative-rewards: false,"
                    + " threads: true, executable: '', timeout-seconds: 120%s}\n";

    private final RecipeReader reader = new RecipeReader(ShippedRecipe.REGISTRY);
    private final List<String> hints = new ArrayList<>();
    private String released = "";

    @BeforeEach
    void readAReleasedRecipe() throws IOException {
        released = Files.readString(Path.of("src/test/resources/0.1.0/qwen3-0.6b-gsm8k-grpo.yaml"));
    }

    @Test
    void aKeyThatTheRunLacksKeepsItsEarlierValue() {
        assertThat(resumes(released, "models.policy.prompts.tool-format=template"))
                .isTrue();
        assertThat(resumes(released, "models.policy.prompts.tool-format=hermes"))
                .isFalse();
        assertThat(hints).singleElement().asString().contains("models.policy.prompts.tool-format: template-json");
    }

    @Test
    void changedDefaultsOfAPluginAreKept() {
        String stored = released.replace(
                "correct: math\n",
                "correct: {type: sql-result, tables: [], url: '', tolerance: 1e-6, %s}\n".formatted(LIMITS));

        assertThat(resumes(stored, "rewards.correct.tolerance=1e-12", "rewards.correct.limits.max-result-rows=100000"))
                .isTrue();
        assertThat(resumes(stored, "rewards.correct.tolerance=1e-3")).isFalse();
    }

    @Test
    void aRunThatCheckpointedGradientsByDefaultKeepsDoingSo() {
        assertThat(resumes(released, "engine.gradient-checkpointing=auto")).isTrue();
        assertThat(resumes(released, "engine.gradient-checkpointing=false")).isFalse();
        assertThat(hints).singleElement().asString().contains("engine.gradient-checkpointing: true");
    }

    @ParameterizedTest
    @CsvSource({"True,true", "yes,true", "ON,true", "False,false", "no,false", "off,false", "auto,auto"})
    void gradientCheckpointingStillTakesEverySpellingOfABoolean(String given, String stored) {
        Recipe recipe = reader.read("given", released, List.of("engine.gradient-checkpointing=" + given));

        assertThat(new RecipeWriter(ShippedRecipe.REGISTRY).write(recipe))
                .contains("  gradient-checkpointing: %s\n".formatted(stored));
    }

    @Test
    void aBegunRunKeepsWhatItsTrackersGet() {
        String stored = released
                + "trackers: [tensorboard, {type: mlflow, uri: '', experiment: '', samples: true, model: true},"
                + " {type: wandb, project: '', entity: '', name: '', samples: true}]\n";

        assertThat(resumes(
                        stored,
                        "trackers[0]={type: tensorboard, samples: false}",
                        "trackers[1].samples=false",
                        "trackers[1].model=false",
                        "trackers[2].samples=false"))
                .isTrue();
        assertThat(reader.resumed("stored", stored, List.of("trackers[0].samples=false", "trackers[1].model=false"))
                        .trackers())
                .hasToString("[TensorBoard[samples=false], Mlflow[uri=, experiment=, samples=true, model=false],"
                        + " Wandb[project=, entity=, name=, samples=true]]");
    }

    @Test
    void otherChangesStillDiffer() {
        String stored = released + GYM.formatted("");

        assertThat(resumes(stored, "environment.threads=false", "environment.workers=0"))
                .isTrue();
        assertThat(resumes(stored, "environment.threads=false", "environment.workers=4"))
                .isFalse();
        assertThat(resumes(stored, "environment.workers=0", "environment.factory=Other"))
                .isFalse();
    }

    @Test
    void aValueThatANewRunChoseIsNoFormerDefault() {
        String stored = released + GYM.formatted(", workers: 1");

        assertThat(resumes(stored, "environment.threads=false")).isFalse();
        assertThat(resumes(stored, "environment.workers=0")).isFalse();
    }

    private boolean resumes(String yaml, String... today) {
        Recipe stored = reader.read("stored", yaml, List.of());
        Recipe given = reader.read("given", yaml, List.of(today));
        assertThat(given).isNotEqualTo(stored);
        return FormerDefaults.resuming(given, stored, yaml, hints::add).equals(stored);
    }
}
