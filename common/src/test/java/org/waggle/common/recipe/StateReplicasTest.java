package org.waggle.common.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.resolve.AttemptKeys;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.YamlText;

class StateReplicasTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {seed: 1}                       | {seed: 1, engine: {state-replicas: 1}}  | true
            {engine: {}}                    | {engine: {state-replicas: 1}}           | true
            {engine: {lanes: 2}}            | {engine: {lanes: 2, state-replicas: 1}} | true
            {engine: {lanes: 3}}            | {engine: {lanes: 2, state-replicas: 1}} | false
            {seed: 2}                       | {seed: 1, engine: {state-replicas: 1}}  | false
            {rewards: {state-replicas: a}}  | {rewards: {state-replicas: b}}          | false
            {seed: 1}                       | {seed: 1, warnings: {allow: [a, b]}}    | true
            {rewards: {warnings: a}}        | {rewards: {warnings: b}}                | false
            """)
    void theReplicasAndTheWarningsAreIgnored(String first, String second, boolean equal) {
        assertThat(AttemptKeys.equalOtherwise(given(first).text(), given(second).text()))
                .isEqualTo(equal);
    }

    @Test
    void onlyTheReplicasAndTheWarningsAreInert() {
        TestRecipes sound = TestRecipes.sound();

        assertThat(InertKeys.equalOtherwise(
                        sound.read(), sound.read("engine.state-replicas=1", "warnings.strict=true")))
                .isTrue();
        assertThat(InertKeys.equalOtherwise(sound.read(), sound.read("engine.slots=12")))
                .isFalse();
    }

    @Test
    void aRecipeWithoutTheKeyKeepsTheStoredValue() {
        assertThat(AttemptKeys.overrides(given("seed: 1"))).containsExactly("warnings={}");
        assertThat(AttemptKeys.overrides(given("engine: {state-replicas: 1}")))
                .containsExactly("engine.state-replicas=1", "warnings={}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {seed: 1}                        | {seed: 1, engine: {slots: 8, offload: base}}       | true
            {engine: {lanes: 2, slots: 64}}  | {engine: {lanes: 2, micro-batch-tokens: 16}}       | true
            {seed: 1}                        | {seed: 1, checkpoints: {every: 5, keep-last: 2}}   | true
            {seed: 1}                        | {seed: 1, checkpoints: {every: 5, best: loss}}     | false
            {seed: 1}                        | {seed: 1, engine: {slots: 8, shards: 3}}           | false
            {rewards: {slots: a}}            | {rewards: {slots: b}}                              | false
            """)
    void anotherAttemptMayAlsoChangeMemorySettingsAndCheckpoints(String first, String second, boolean equal) {
        assertThat(AttemptKeys.equalOtherwise(given(first).text(), given(second).text()))
                .isEqualTo(equal);
    }

    @Test
    void anAttemptKeepsTheSizesThatTheRunChoseUnlessItSetsThem() {
        assertThat(AttemptKeys.overrides(
                        given("engine: {slots: auto, micro-batch-tokens: 16, offload: auto, lanes: 2}")))
                .containsExactly("engine.micro-batch-tokens=16", "engine.offload=auto", "warnings={}");
    }

    @ParameterizedTest
    @CsvSource({"auto, auto, 2", "1, 1, 1", "1.0, 1, 1", "2, 2, 2", "2e+00, 2, 2"})
    void aValueIsAutoOrAWholeNumber(String written, String value, int max) {
        assertThat(StateReplicas.validated(written)).isEqualTo(value);
        assertThat(StateReplicas.max(value)).isEqualTo(max);
    }

    private static RawRecipe given(String yaml) {
        return new RawRecipe("a", false, YamlText.sorted(RecipeReader.parsed("a.yaml", yaml)));
    }
}
