package org.waggle.integration.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.LoggedMetrics;
import org.waggle.common.data.SampleSummary;
import org.waggle.common.data.StopReason;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.GroupSelector;
import org.waggle.driver.recipe.ShippedRecipe;
import org.waggle.driver.train.phase.QueryChats;
import org.waggle.driver.train.phase.Reinforcement;

/** Which sampled completions a phase imitates by default. */
class ImitationTest {
    private static final Map<String, String> REWARDS = Map.of(
            "own", "{type: column, name: grade}",
            "model", "{type: model, model: ./rm}",
            "length", "{type: length, from: 0, to: 8, slack: 8}");

    private static Recipe read(String keys) {
        return new RecipeReader(ShippedRecipe.REGISTRY, new ShippedRecipe("arithmetic-grpo.yaml"))
                .read("my.yaml", "{models: {policy: ./small}, task: addition, %s}".formatted(keys), List.of());
    }

    private static SampleSummary sample(int index, String a, String b) {
        Map<String, Double> scores = Map.of("a", Double.valueOf(a), "b", Double.valueOf(b));
        double sum =
                scores.values().stream().mapToDouble(x -> x.isNaN() ? 0 : x).sum();
        return new SampleSummary(
                index, sum, new TreeMap<>(scores), 1, 1, 0, 0, StopReason.END_OF_SEQUENCE, 0, 0, false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            raft | math | format-tags | 0 0 | 1 0 | ''
            raft | math | format-tags | 0 1 1 | 1 0 1 | 2
            raft-plus-plus | math | format-tags | 0 1 1 | 1 0 1 | 1 2
            raft | math | length | 1 0 1 | -1.5 0 -1.2 | 2
            raft-plus-plus | math | length | 1 0 | -1.5 0 | 0
            raft | math | model | 0 1 | 5 -3 | 1
            raft | math | own | NaN NaN | 0 1 | 1
            raft | own | format-tags | 0 0 | 1 0 | ''
            raft | own | format-tags | 1 1 | 0 0 | 0
            raft | own | length | 0.2 0.7 0.1 | 0 0 0 | 1
            raft-plus-plus | own | length | 0.2 0.7 0.6 | 0 0 0 | 1 2
            raft | format-tags | length | 0 0 | -1 0 | ''
            raft | model | length | -4 -2 | 0 0 | 1
            raft-plus-plus | model | length | -4 -2 -1 | 0 0 0 | 1 2
            {type: raft, selector: {min-reward: 1}} | math | format-tags | 0 0 | 1 0 | 0
            {type: raft-plus-plus, selector: {threshold: 0}} | math | format-tags | 0 0 | 1 0 | 0
            {type: raft-plus-plus, selector: {threshold: 2}} | model | length | 3 4 1 | 0 0 0 | 0 1
            """)
    void theGroundTruthAdmitsAndTheSumRanks(String phase, String a, String b, String ofA, String ofB, String picked) {
        Recipe recipe = read("rewards: {a: %s, b: %s}, phases: [%s]"
                .formatted(REWARDS.getOrDefault(a, a), REWARDS.getOrDefault(b, b), phase));
        List<String> first = Arrays.asList(ofA.split(" "));
        List<String> second = Arrays.asList(ofB.split(" "));
        List<SampleSummary> samples = IntStream.range(0, first.size())
                .mapToObj(i -> sample(i, first.get(i), second.get(i)))
                .toList();
        GroupSelector selector = (GroupSelector) ((Reinforcement) recipe.lastPhase()).selector();

        assertThat(
                        selector
                                .select(new GroupSummary(new GroupId(1, 0, 0), "p", samples, 0, LoggedMetrics.NONE, 1))
                                .stream()
                                .map(pick -> String.valueOf(pick.samples()[0]))
                                .collect(Collectors.joining(" ")))
                .isEqualTo(picked);
    }

    @Test
    void aVerifierMustBeAReward() {
        assertThatThrownBy(() -> read("rewards: {a: math}, phases: [{type: raft, selector: {verifiers: [b]}}]"))
                .hasMessageContaining("its verifiers or graders (must be among [a])");
    }

    @Test
    void aQueryMayNotTeachTheLastTurnsOfEpisodes() {
        String keys = "environment: maze, rewards: environment, phases: [sample, {type: sft, task: {type: query,"
                + " columns: {prompt: prompt, completion: completion}, sql: 'SELECT prompt, chat, %s FROM rollouts'}}]";

        assertThat(QueryChats.warnings(read(keys.formatted("completion"))))
                .singleElement()
                .satisfies(warning -> assertThat(warning.text()).contains("only the last turn of each episode"));
        assertThat(QueryChats.warnings(read(keys.formatted("answer AS completion"))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            math | w-reinforce | verifiers=[a]
            own | w-reinforce | verifiers=[a]
            math | light-if | verifiers=[a]
            math | {type: w-reinforce, advantage: {threshold: 1.5}} | verifiers=[]
            math | grpo, spark-reflect, spark-reflect | array(rewards['a'])
            """)
    void aBonusForTheFormatMakesNoCompletionCorrect(String a, String phases, String expected) {
        Recipe recipe = read("rewards: {a: %s, b: format-tags}, phases: [%s]"
                .formatted(
                        REWARDS.getOrDefault(a, a), phases.replaceFirst("spark-reflect", "{type: $0, name: first}")));

        assertThat(recipe.lastPhase().toString()).contains(expected);
    }

    @Test
    void aRunStopsIfNoRewardIsKnownToDecideWhatIsCorrect() {
        assertThatThrownBy(
                        () -> read("rewards: {a: %1$s, b: %1$s}, phases: [w-reinforce]".formatted(REWARDS.get("own"))))
                .hasMessageContaining("which of the rewards a, b of phases[0] says whether a completion is correct");
        assertThatThrownBy(() -> read("rewards: {a: math}, phases: [{type: w-reinforce, advantage: {verifiers: [b]}}]"))
                .hasMessageContaining("Invalid verifiers of phases[0]: b (must be among [a])");
    }
}
