package org.waggle.integration.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.recipe.MethodStatus;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.catalog.MethodReference;
import org.waggle.common.recipe.yaml.TrainingMethod;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.research.ResearchPlugin;

/** Fails when docs/reference/methods.md is stale; with {@code -Dwaggle.docs.write=true} it writes the file first. */
class MethodReferenceTest {
    private static final Path DOCUMENT = Path.of("..", MethodsPage.PATH);

    /** Required keys of the methods that train an LLM judge. */
    private static final String JUDGED =
            "task: {judge: {type: judge, model: policy, question: '?', compares: true}, task: addition}";

    private static final Map<String, String> REQUIRED = Map.of(
            "distillation",
            "reference: {model: ./teacher}",
            "g-ra",
            "rewards: {outcome: exact-match}",
            "rere",
            "allocator: 2, sampler: {labels: [a, b]}",
            "master-rm",
            JUDGED,
            "spct",
            JUDGED,
            "spark-pairwise",
            JUDGED.replace(", task: addition", ""),
            "spark-coevo",
            JUDGED.replace(", task: addition", ""));

    private static final MethodReference REFERENCE = new MethodReference(ShippedRecipe.REGISTRY);

    @Test
    void theDocumentHasTheMethodsOfToday() throws IOException {
        if (Boolean.getBoolean("waggle.docs.write")) {
            Files.writeString(DOCUMENT, MethodsPage.markdown(ShippedRecipe.REGISTRY));
        }
        assertThat(Files.readString(DOCUMENT)).isEqualTo(MethodsPage.markdown(ShippedRecipe.REGISTRY));
    }

    @Test
    void theIndexNamesEveryMethodAndMarksTheExperimentalOnes() {
        assertThat(MethodsPage.markdown(ShippedRecipe.REGISTRY))
                .contains(methods().stream().map(name -> "`" + name + "`").toList())
                .contains("`gvm`†", "`par`†")
                .doesNotContain("`ensemble`†");
    }

    @ParameterizedTest
    @MethodSource("methods")
    @Tag("slow")
    void everyMethodMakesAPhaseThatCanBeRun(String method) throws IOException {
        Recipe recipe = new ShippedRecipe("arithmetic-grpo.yaml")
                .read(List.of(
                        "environment=" + (method.equals("eef-explore") ? "maze" : "none"),
                        "phases=[{type: %s, steps: 3, %s}]".formatted(method, REQUIRED.getOrDefault(method, ""))));

        assertThat(recipe.phases()).extracting(phase -> phase.name()).containsExactly(method);
        assertThat(recipe.phases().get(0).steps()).isEqualTo(3);
        assertThat(REFERENCE.list()).containsPattern("(?m)^%s +\\S".formatted(method));
        assertThat(REFERENCE.page(method)).startsWith(method + ": ").contains("\n  steps ");
    }

    static List<String> methods() {
        return List.copyOf(ShippedRecipe.REGISTRY.methods().keySet());
    }

    @Test
    void aMethodsNestedKeysKeepTheirStructure() {
        assertThat(REFERENCE.page("upo"))
                .contains("\n  objective        {type: dpo, nll-coefficient: 0.1}\n")
                .contains("\n  task             {type: query, columns: {prompt: prompt, chosen: chosen, ");
    }

    @Test
    void theListLeadsWithADozenMethods() {
        assertThat(REFERENCE
                        .list()
                        .lines()
                        .skip(1)
                        .takeWhile(line -> !line.isEmpty())
                        .map(line -> line.split(" ", 2)[0]))
                .hasSize(12)
                .contains("sft", "dpo", "grpo", "ppo", "reward-model");
    }

    @Test
    void everyResearchMethodIsExperimental() {
        ComponentRegistry research = new ComponentRegistry().addMethods(ResearchPlugin.class);

        assertThat(TrainingMethod.of(research).values())
                .isNotEmpty()
                .allMatch(method -> method.status() == MethodStatus.EXPERIMENTAL);
        assertThat(REFERENCE.page("gvm")).endsWith("The method gvm is experimental.\n");
        assertThat(REFERENCE.page("par")).endsWith("The component par is experimental.\n");
        assertThat(REFERENCE.page("ensemble")).doesNotContain("experimental");
    }

    @Test
    void componentsAreThereByNameToo() {
        assertThat(REFERENCE.list())
                .containsPattern(
                        "(?m)^evaluator +all-rewards, best-of-majority, by-column, contamination-audit, diversity, drift,"
                                + "\\s+greedy,\\s+majority-at-k,\\s+mean-score");
        assertThat(REFERENCE.page("contamination-audit"))
                .startsWith("contamination-audit (evaluator): Detects test set contamination")
                .contains("\n  share            0.6\n");
        assertThat(REFERENCE.page("directional")).contains("\ndirectional (composer): ", "\ndirectional (task): ");
    }

    @Test
    void aMisspeltMethodIsToldWithTheRightOne() {
        assertThatThrownBy(() -> REFERENCE.page("drgrpo"))
                .hasMessageStartingWith("Unknown method: drgrpo (did you mean dr-grpo? known: above-threshold,");
    }
}
