package org.waggle.executor.learn.gradient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.RowPadding;
import org.waggle.executor.engine.SequenceCost;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.config.ModelConfig;

class MicroBatchesTest {
    /** An item with one sequence for each length, all after a prompt of two tokens that its family shares. */
    private static TrainingItem item(int ordinal, int family, int... lengths) {
        List<TrainingSequence> sequences = Arrays.stream(lengths)
                .mapToObj(length -> new TrainingSequence(
                        new int[] {family, family},
                        new int[length],
                        new float[length],
                        new float[length],
                        new boolean[length]))
                .toList();
        int[] samples = IntStream.range(0, lengths.length).toArray();
        return new TrainingItem(new GroupId(1, 0, ordinal), samples, sequences, 1, 1);
    }

    /** Ordinals of the items of each micro-batch. */
    private static List<List<Integer>> cut(int tokens, TrainingItem... items) {
        return new MicroBatches(tokens, SequenceCost::causal)
                .split(List.of(items)).stream()
                        .map(batch -> batch.stream()
                                .map(item -> item.group().ordinal())
                                .toList())
                        .toList();
    }

    @Test
    void aPromptCountsOnceAndLastTokensDoNotCount() {
        // 2 of the prompt, 3 of each completion.
        assertThat(cut(8, item(0, 1, 4), item(1, 1, 4), item(2, 1, 4))).containsExactly(List.of(0, 1), List.of(2));
        assertThat(cut(11, item(0, 1, 4), item(1, 1, 4), item(2, 1, 4))).containsExactly(List.of(0, 1, 2));
        assertThat(cut(11, item(0, 1, 4), item(1, 2, 4), item(2, 3, 4))).containsExactly(List.of(0, 1), List.of(2));
    }

    @Test
    void aFamilyThatIsCutRepeatsItsPrompt() {
        // 2 + 3, then 2 + 3 + 1: without the second prompt there would be room for the last item.
        assertThat(cut(6, item(0, 1, 4), item(1, 1, 4), item(2, 1, 2), item(3, 1, 2)))
                .containsExactly(List.of(0), List.of(1, 2), List.of(3));
    }

    @Test
    void familiesAreSortedByTheirLongestSequence() {
        assertThat(cut(100, item(0, 1, 2), item(1, 1, 9), item(2, 2, 5), item(3, 3, 9)))
                .containsExactly(List.of(2, 0, 1, 3));
    }

    @Test
    void sequencesOfAnItemAreNotParted() {
        assertThat(cut(8, item(0, 1, 3, 3), item(1, 1, 3, 2))).containsExactly(List.of(0), List.of(1));
        assertThat(cut(9, item(0, 1, 3, 3), item(1, 1, 3, 2))).containsExactly(List.of(0, 1));
    }

    @Test
    void anItemLargerThanTheLimitIsAlone() {
        assertThat(cut(4, item(0, 1, 9), item(1, 2, 1), item(2, 2, 2))).containsExactly(List.of(1, 2), List.of(0));
    }

    @Test
    void paddingCountsOnlyWhereTheCostHasIt() {
        TrainingItem[] items = {item(0, 1, 9), item(1, 1, 2), item(2, 1, 2), item(3, 1, 2)};
        MicroBatches padded =
                new MicroBatches(20, sequence -> new SequenceCost(2, sequence.tokens().length, new RowPadding(1, 0)));
        // The prompt and two rows of 9 fill the first micro-batch.
        assertThat(padded.split(List.of(items))).map(List::size).containsExactly(2, 2);
        assertThat(cut(20, items)).hasSize(1);
    }

    @Test
    void onAGpuPaddedRowsAndScoredTokensStayWithinThePlannedTokens() {
        TextShape shape = ModelConfig.read(
                        "{\"model_type\": \"qwen3_5_text\", \"num_hidden_layers\": 1}", "config.json")
                .withValues(1);
        ComputeSettings gpu = new ComputeSettings(OptionalInt.of(0), 1, 1, 1, Activations.KEPT, Precision.BFLOAT16);
        int state = shape.gpuPadding().stateTokens();
        assertThat(state).isPositive();
        for (int limit = 1; limit < 1000; limit += 10) {
            Seed seed = new Seed(limit);
            List<TrainingItem> items = IntStream.range(0, 50)
                    .mapToObj(i -> randomItem(i, seed.at(i)))
                    .toList();
            long planned = shape.gpuMemory(Precision.BFLOAT16).microBatchTokens(limit, 2, 102);
            List<List<TrainingItem>> cut =
                    new MicroBatches(limit, sequence -> SequenceCost.of(sequence, shape, gpu)).split(items);
            assertThat(cut.stream().flatMap(List::stream)).containsExactlyInAnyOrderElementsOf(items);
            for (List<TrainingItem> micro : cut) {
                TokenBatch batch = new MicroBatch(micro, 1).tokens();
                int[] sizes = batch.sizes();
                int padded = sizes[1] * (sizes[2] + state) + sizes[3] * (sizes[4] + state);
                assertThat(planned).isGreaterThanOrEqualTo(Math.max(padded, batch.scored()));
            }
        }
    }

    /** One or two completions of up to 100 tokens, after one of two prompts. */
    private static TrainingItem randomItem(int ordinal, Seed seed) {
        int[] lengths = IntStream.rangeClosed(0, (int) (2 * seed.uniform()))
                .map(i -> (int) Math.pow(100, seed.at(i).uniform()))
                .toArray();
        return item(ordinal, (int) (2 * seed.at("prompt").uniform()), lengths);
    }

    @Test
    void nothingGivesNoBatch() {
        assertThat(cut(4)).isEmpty();
        assertThatThrownBy(() -> new MicroBatches(0, SequenceCost::causal))
                .hasMessage("Invalid micro-batch-tokens: 0 (must be >= 1)");
    }
}
