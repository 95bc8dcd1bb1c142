package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.decoding.GroupSchedule.Sample;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.model.architecture.LlamaConfig;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Slots that share prompts, against scoring each sequence alone. With the CPU kernels, the bits are the same. */
@Tag("slow")
class SharedPromptsTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final int MAX_LENGTH = 140;
    private static final int[] GROUP = {0, 1, 2, 3};

    /** Each model, and whether it is exact: recurrent layers and routers round in libtorch's operators. */
    static List<Arguments> models() {
        List<Arguments> models = new ArrayList<>();
        models.add(Arguments.of(Named.of("biases and head norms", TestPolicies.EVERYTHING), true));
        models.add(Arguments.of(Named.of("windows and multipliers", TestPolicies.VARIANT), true));
        NetworkDecodingTest.shapes()
                .forEach(
                        shape -> models.add(Arguments.of(shape, !shape.getName().startsWith("qwen3"))));
        return models;
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource("models")
    void samplesOfARandomScheduleMatchScoring(TextShape shape, boolean isExact) {
        assertMatchesScoring(shape, isExact, 7, schedule -> schedule.run(40));
    }

    @Test
    void aLoneSlotMatchesScoring() {
        assertMatchesScoring(TestPolicies.VARIANT, true, 1, schedule -> schedule.run(150));
    }

    @ParameterizedTest
    @MethodSource("models")
    void aGroupKeepsItsPromptWhenItsFirstSlotIsSeatedAgain(TextShape shape, boolean isExact) {
        assertMatchesScoring(shape, isExact, 4, schedule -> {
            schedule.seat(new int[] {4, 4, 4, 4}, GROUP);
            for (int prompt : new int[] {5, 0, 4, 3}) {
                schedule.step(GROUP);
                schedule.step(GROUP);
                schedule.seat(new int[] {prompt}, new int[] {0});
            }
            schedule.step(GROUP);
        });
    }

    @ParameterizedTest
    @MethodSource("models")
    void aForkOutlivesItsGroupAndGrowsOnItsOwn(TextShape shape, boolean isExact) {
        assertMatchesScoring(shape, isExact, 4, schedule -> {
            schedule.seat(new int[] {3, 3, 1}, new int[] {0, 1, 2});
            schedule.step(0, 1, 2);
            schedule.append(new int[] {1}, 30);
            schedule.fork(new int[] {1, 2, 0}, new int[] {3, 0, 2});
            schedule.step(GROUP);
            schedule.seat(new int[] {2, 2}, new int[] {1, 2});
            schedule.append(new int[] {0, 3}, 70);
            schedule.step(GROUP);
            schedule.step(3);
        });
    }

    /** libtorch would split a sum over a lone row of a large vocabulary among its threads. */
    @Test
    void aPeekHasTheSameBitsAloneAndAmongOthersOnTwoThreads() {
        TextShape shape = new LlamaConfig(70_000, 8, 8, 1, 1, 1, 8, 256, 10000, 1e-5, true).shape();
        float[] values = Networks.values(shape.layout().parameters());
        try (GeneratingPolicy policy =
                        GeneratingPolicy.of(shape.open(ComputeSettings.cpu(2, 512), TestPolicies.source(values)));
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(TOKENIZER, 4, MAX_LENGTH))) {
            new GroupSchedule(session, MAX_LENGTH, new Seed(1)).seat(new int[] {0, 1, 2, 3}, GROUP);
            List<DecodingSession.Candidates> together = session.peek(GROUP, 3, Collections.nCopies(4, new int[0]), 1);
            for (int slot : GROUP) {
                assertThat(session.peek(new int[] {slot}, 3, List.of(new int[0]), 1)
                                .get(0))
                        .usingRecursiveComparison()
                        .isEqualTo(together.get(slot));
            }
        }
    }

    private static void assertMatchesScoring(
            TextShape shape, boolean isExact, int slots, Consumer<GroupSchedule> actions) {
        try (GeneratingPolicy policy = GeneratingPolicy.of(NetworkDecodingTest.open(shape, Precision.FLOAT32));
                CachedDecoding session = CachedDecoding.open(policy, new DecodingSpec(TOKENIZER, slots, MAX_LENGTH))) {
            GroupSchedule schedule = new GroupSchedule(session, MAX_LENGTH, new Seed(slots));
            actions.accept(schedule);
            List<Sample> samples = schedule.samples();
            List<int[]> sequences = samples.stream()
                    .map(sample ->
                            sample.tokens().stream().mapToInt(Integer::intValue).toArray())
                    .toList();
            int[] lastTokens =
                    sequences.stream().mapToInt(all -> all.length - 1).toArray();
            TokenScores scores = policy.score(TokenBatch.of(sequences, lastTokens), 0.9);
            float tolerance = isExact && policy.usesKernels() ? 0 : 2e-5f;
            assertThat(samples).hasSizeGreaterThan(10);
            IntStream.range(0, samples.size()).forEach(i -> {
                assertThat(samples.get(i).logp()).as("sample %d", i).isCloseTo(scores.logp()[i], within(tolerance));
                assertThat(samples.get(i).entropy()).isCloseTo(scores.entropy()[i], within(tolerance));
            });
        }
    }
}
