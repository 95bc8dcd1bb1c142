package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.migration.RecipeMigration;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.recipe.yaml.RecipeSecrets;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;

class RecipeMigrationTest {
    private static final String LIMITS =
            "limits: {max-table-rows: 1000000, max-result-rows: 10000, timeout-seconds: 10, memory-mib: 256}";

    private final RecipeReader reader = new RecipeReader(ShippedRecipe.REGISTRY);
    private final RecipeWriter writer = new RecipeWriter(ShippedRecipe.REGISTRY);
    private final List<String> notes = new ArrayList<>();
    private final RecipeMigration migration = new RecipeMigration(new RecipeSchema(ShippedRecipe.REGISTRY), notes::add);
    private String released = "";

    @BeforeEach
    void readAReleasedRecipe() throws IOException {
        released = Files.readString(Path.of("src/test/resources/0.1.0/qwen3-0.6b-gsm8k-grpo.yaml"));
    }

    @Test
    void anAbsentKeyGetsItsOldValueOrElseItsDefault() {
        assertThat(RecipeKeys.of("stored", migration.text("stored", released)))
                .containsEntry("models.policy.prompts.tool-format", "template-json")
                .containsEntry("rewards.correct.unfinished-reasoning", "score")
                .containsEntry("validation.loss", "never")
                .containsEntry("validation.examples", "512")
                .containsEntry("tuning", "none");
    }

    @Test
    void aMigratedRecipeMeansTheSameAndNeedsNoSecondMigration() {
        String migrated = migration.text("stored", released);
        notes.clear();

        assertThat(migrated).startsWith("format: 1\n");
        assertThat(reader.read("migrated", migrated, List.of())).isEqualTo(reader.read("stored", released, List.of()));
        assertThat(migration.text("migrated", migrated)).isEqualTo(migrated);
        assertThat(notes).isEmpty();
        assertThat(RecipeSecrets.holdsSecret(migrated)).isFalse();
    }

    @Test
    void aLaterFormatIsRefusedBeforeItsKeys() {
        assertThatThrownBy(() -> reader.read("run/recipe.yaml", "format: 2\nnovelty: 1\n" + released, List.of()))
                .isInstanceOf(RunException.class)
                .hasMessage("Cannot read run/recipe.yaml: a later release of Waggle wrote it, in format 2, and this one"
                        + " reads up to 1 (upgrade Waggle)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            engine: {decoding-weights: float16}                                       | decoding-weights |
            validation: {inherit-limits: true}                                        | inherit-limits   |
            validation: {inherit-limits: false}                                       | inherit-limits   | validation.inherit-limits is retired
            validation: {loss: never}                                                 | inherit-limits   | validation.inherit-limits is retired
            rewards: {a: {type: instruction-following, allow-empty: false}}           | allow-empty      |
            rewards: {a: {type: instruction-following, allow-empty: true}}            | allow-empty      | scores a blank answer 0
            phases: [{type: rl, composer: directional}]                               | allow-empty      | ranks blank completions last
            phases: [{type: rl, sampler: {type: dts, standardize: false}}]            | standardize      | standardize is retired
            phases: [{type: rl, sampler: {type: sde, step-weights: noise}}]           | equal            |
            phases: [{type: rl, sampler: {type: sde, step-weights: equal-with-last}}] | equal-with-last  | continues with equal
            phases: [{type: rl, sampler: branching}]                                  | noise$           | continues with equal
            """)
    void aRetiredKeyIsDroppedWithANoteIfItHadAnEffect(String keys, String gone, String note) {
        String others = keys.startsWith("validation") ? "" : "validation: {inherit-limits: true}\n";

        assertThat(migration.text("stored", others + keys)).doesNotContainPattern("(?m)" + gone);
        if (note == null) {
            assertThat(notes).isEmpty();
        } else {
            assertThat(notes).singleElement().asString().contains(note);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            engine.decoding-weights=exact                                   | Unknown key: decoding-weights
            validation.inherit-limits=false                                 | Unknown key: inherit-limits
            rewards={a: {type: instruction-following, allow-empty: true}}   | Unknown key: allow-empty
            phases.grpo.composer={type: directional, allow-empty: true}     | Unknown key: allow-empty
            phases.grpo.sampler={type: dts, standardize: false}             | Unknown key: standardize
            phases.grpo.sampler={type: sde, step-weights: equal-with-last}  | Unknown step-weights: equal-with-last
            """)
    void aNewRecipeCannotHaveARetiredKey(String override, String message) {
        RecipeReader ofUsers = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));
        String recipe = "{models: SmolLM2-135M-Instruct, task: sums.jsonl, rewards: math}";

        assertThatThrownBy(() -> ofUsers.read("my.yaml", recipe, List.of(override)))
                .hasMessageStartingWith(message);
    }

    @Test
    void aCopyOfAStoredRecipeLosesItsRetiredKeysAndGetsTodaysDefaults() {
        RecipeReader ofUsers = new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));
        String recipe = "models: SmolLM2-135M-Instruct\ntask: sums.jsonl\nrewards: math\n";

        assertThat(ofUsers.read("my.yaml", recipe + "engine: {decoding-weights: auto}\nformat: 0", List.of()))
                .isEqualTo(ofUsers.read("my.yaml", recipe, List.of()));
    }

    @Test
    void aRewardOpensWithTheFormerDefaultsOfLimitsThatItNeverUsed() {
        String stored = released.replace(
                "correct: math\n",
                "correct: {type: sql-result, tables: [], url: '', tolerance: 1e-6, %s}\n".formatted(LIMITS));

        assertThat(RecipeKeys.of("stored", writer.write(reader.read("stored", stored, List.of()))))
                .containsEntry("rewards.correct.tolerance", "0.000001")
                .containsEntry("rewards.correct.limits.max-result-rows", "100000");
    }

    @ParameterizedTest
    @CsvSource({"True,true", "yes,true", "ON,true", "False,false", "no,false", "off,false", "auto,auto"})
    void gradientCheckpointingStillTakesEverySpellingOfABoolean(String given, String stored) {
        Recipe recipe = reader.read("given", released, List.of("engine.gradient-checkpointing=" + given));

        assertThat(writer.write(recipe)).contains("  gradient-checkpointing: %s\n".formatted(stored));
    }

    @Test
    void aBegunRunKeepsWhatItsTrackersGetUntilAResumeChangesIt() {
        String stored = released
                + "trackers: [tensorboard, {type: mlflow, uri: '', experiment: '', samples: true, model: true},"
                + " {type: wandb, project: '', entity: '', name: '', samples: true}]\n";

        assertThat(reader.resumed("stored", stored, List.of()).trackers().get(0))
                .hasToString("TensorBoard[samples=true]");
        assertThat(reader.resumed("stored", stored, List.of("trackers[0].samples=false", "trackers[1].model=false"))
                        .trackers())
                .hasToString("[TensorBoard[samples=false], Mlflow[uri=, experiment=, samples=true, model=false],"
                        + " Wandb[project=, entity=, name=, samples=true]]");
    }
}
