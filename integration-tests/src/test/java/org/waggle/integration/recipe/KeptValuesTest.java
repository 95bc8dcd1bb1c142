package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.BegunRun;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeKeys;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.driver.recipe.ShippedRecipe;

/** A key that the user has never stated takes its stored value when a recipe continues a run or a series. */
class KeptValuesTest {
    private static final String RECIPE = """
            models: {policy: SmolLM2-135M-Instruct}
            task: sums.jsonl
            rewards: {correct: math}
            trackers: tensorboard
            phases: [{type: grpo, name: rl, steps: 5}]
            """;

    /** What another release or cluster might have chosen: a default, a component, two autos and a method's preset. */
    private static final List<String> CHOSEN_THEN = List.of(
            "rewards.correct.unfinished-reasoning=score",
            "phases.rl.selector=all",
            "phases.rl.optimizer.learning-rate=7e-6",
            "engine.lanes=7",
            "phases.rl.objective.clip-low=0.15",
            "trackers[0].samples=true");

    private static final String RATE = "phases.rl.optimizer.learning-rate";

    private final RecipeWriter writer = new RecipeWriter(ShippedRecipe.REGISTRY);
    private final List<String> notes = new ArrayList<>();
    private List<String> statedThen = List.of();
    private boolean hasGiven = true;
    private boolean isSeries;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unstatedKeysTakeTheirStoredValues(boolean storedItsGivenRecipe) {
        hasGiven = storedItsGivenRecipe;

        assertThat(continued()).isEqualTo(keys(stored()));
        assertThat(notes).hasSize(CHOSEN_THEN.size()).contains("note: the run keeps engine.lanes: 7, as it began");
    }

    @Test
    void aStatedKeyCountsEvenAtTodaysDefault() {
        assertThat(continued("rewards.correct.unfinished-reasoning=zero", "trackers[0].samples=false"))
                .containsEntry("rewards.correct.unfinished-reasoning", "zero")
                .containsEntry("trackers.0.samples", "false");
    }

    @Test
    void aHubModelKeepsItsCommit() {
        String pinned = "org/model@" + "a".repeat(40);
        statedThen = List.of("models.policy.path=" + pinned);

        assertThat(continued("models.policy.path=org/model")).containsEntry("models.policy.path", pinned);
        assertThat(continued("models.policy.path=org/other")).containsEntry("models.policy.path", "org/other");
    }

    @Test
    void aShorthandStatesItsKey() {
        hasGiven = false;

        assertThat(continued("task=other.jsonl")).containsEntry("task.path", "other.jsonl");
    }

    @Test
    void aStatedAutoKeepsWhatItChose() {
        statedThen = List.of("engine.lanes=auto");

        assertThat(continued("engine.lanes=auto")).containsEntry("engine.lanes", "7");
    }

    @Test
    void aKeyThatTheUserRemovedReturnsToItsDefault() {
        statedThen = List.of("phases.rl.epochs=3");

        assertThat(continued()).containsEntry("phases.rl.epochs", "1");
    }

    @Test
    void omittedWarningsEndAStrictMode() {
        statedThen = List.of("warnings.strict=true");
        hasGiven = false;

        assertThat(continued()).containsEntry("warnings.strict", "false");
    }

    @Test
    void aSeriesKeepsHowItTrainsButFollowsTheClusterAndItsRecipesTrackers() {
        isSeries = true;
        Map<String, String> today = keys(reader().read("my.yaml", RECIPE, List.of()));

        assertThat(continued("phases.rl.steps=9"))
                .containsEntry("phases.rl.steps", "9")
                .containsEntry(RATE, "0.000007")
                .containsEntry("phases.rl.selector", "all")
                .containsEntry("engine.lanes", today.get("engine.lanes"))
                .containsEntry("trackers.0.samples", "false");
    }

    @Test
    void whatFollowsFromAnEditOfASeriesIsChosenAnew() {
        isSeries = true;

        assertThat(continued("rewards={correct: math, tidy: format-tags}", "phases.rl.objective.kl-coefficient=0.1"))
                .containsEntry("phases.rl.composer.weights.tidy", "1")
                .containsEntry("phases.rl.reference", "initial")
                .containsEntry(RATE, "0.000007");
        assertThat(continued("phases.rl.sampler.settings.max-tokens=33"))
                .containsEntry("evaluators.held-out.max-tokens", "33");
        assertThat(continued("phases.rl.type=dapo")).containsEntry("phases.rl.objective.clip-high", "0.28");
    }

    @Test
    void aRunThatBeganWithoutTheDefaultRewardDoesNotGetIt() {
        String sft = """
                models: {policy: SmolLM2-135M-Instruct}
                task: {path: sums.jsonl, columns: {prompt: question}, label-col: sum, label-type: int}
                phases: [{type: sft, steps: 5}]
                """;
        Recipe then = reader().read("my.yaml", sft, List.of("evaluators={}"));
        BegunRun run = new BegunRun("stored", writer.write(then), Optional.of(sft), false, notes::add);

        assertThat(then.rewards()).isEmpty();
        assertThat(reader().read("my.yaml", sft, List.of()).rewards()).containsKey("label");
        assertThat(keys(reader().continuing(Optional.of(run)).read("my.yaml", sft, List.of())))
                .isEqualTo(keys(then));
    }

    @Test
    void aBegunRunNeedNotSayWhichRewardDecidesWhatIsCorrect() {
        String two = RECIPE.replace("{correct: math}", "{a: random, b: random}").replace("grpo", "w-reinforce");
        Recipe then = reader().read("my.yaml", two, List.of("phases.rl.advantage.verifiers=[]"));
        BegunRun run = new BegunRun("stored", writer.write(then), Optional.of(two), true, notes::add);

        assertThatThrownBy(() -> reader().read("my.yaml", two, List.of())).hasMessageContaining("which of the rewards");
        assertThat(keys(reader().continuing(Optional.of(run)).read("my.yaml", two, List.of())))
                .isEqualTo(keys(then));
    }

    @Test
    void aBegunRunGainsNoEvaluator() {
        String two = RECIPE.replace("{correct: math}", "{a: math, b: random}");
        Recipe then = reader().read("my.yaml", two, List.of("evaluators={held-out-a: {channel: a}}"));
        BegunRun run = new BegunRun("stored", writer.write(then), Optional.of(two), false, notes::add);

        assertThat(keys(reader().continuing(Optional.of(run)).read("my.yaml", two, List.of())))
                .isEqualTo(keys(then));
    }

    private Recipe stored() {
        return reader().read(
                        "my.yaml",
                        RECIPE,
                        Stream.concat(statedThen.stream(), CHOSEN_THEN.stream()).toList());
    }

    private Map<String, String> continued(String... statedNow) {
        Optional<String> given = Optional.of(
                        reader().readRaw("my.yaml", RECIPE, statedThen).text())
                .filter(any -> hasGiven);
        BegunRun run = new BegunRun("stored", writer.write(stored()), given, isSeries, notes::add);
        return keys(reader().continuing(Optional.of(run)).read("my.yaml", RECIPE, List.of(statedNow)));
    }

    private Map<String, String> keys(Recipe recipe) {
        return RecipeKeys.of("recipe", writer.write(recipe));
    }

    private static RecipeReader reader() {
        return new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"));
    }
}
