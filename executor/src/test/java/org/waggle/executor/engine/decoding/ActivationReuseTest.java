package org.waggle.executor.engine.decoding;

import static org.assertj.core.api.Assertions.assertThat;

import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.ActivationReuse;
import org.waggle.executor.engine.ActivationReuse.Extent;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenBatch.Family;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.decoding.GroupSchedule.Sample;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.CpuArithmetic;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Training on the activations that generation kept, against a policy that computes them again. */
@EnabledIf("hasKernels")
class ActivationReuseTest {
    private static final Tokenizer TOKENIZER = TestPolicies.goldenTokenizer();
    private static final int MAX_LENGTH = 140;
    private static final int ROOM = 4000;
    private static final int[] SLOTS = {0, 1, 2, 3};
    private static final TextShape GEMMA3 = ModelConfig.read("""
            {"model_type": "gemma3_text", "vocab_size": 37, "hidden_size": 32, "intermediate_size": 48,
             "num_hidden_layers": 2, "num_attention_heads": 4, "num_key_value_heads": 2, "head_dim": 8,
             "sliding_window": 5, "sliding_window_pattern": 2, "attention_bias": true}
            """, "config.json");

    /** The tokens of {@link #twoGroups}: all prompts of the schedule, and all but the last token of each completion. */
    private static final int GROUP_TOKENS = 167 + 4 * 7;

    static boolean hasKernels() {
        return TorchRuntime.instance().kernels().isLoaded();
    }

    static List<Arguments> cases() {
        List<Arguments> cases = new ArrayList<>();
        for (Extent extent : Extent.values()) {
            for (boolean hasLora : new boolean[] {false, true}) {
                cases.add(Arguments.of(Named.of("biases and head norms", TestPolicies.EVERYTHING), extent, hasLora));
                cases.add(Arguments.of(Named.of("windows and multipliers", TestPolicies.VARIANT), extent, hasLora));
                cases.add(Arguments.of(Named.of("Gemma 3 with separate projections", GEMMA3), extent, hasLora));
            }
        }
        return cases;
    }

    @AfterAll
    static void closeTokenizer() {
        TOKENIZER.close();
    }

    @ParameterizedTest
    @MethodSource("cases")
    @Tag("slow")
    void scoresAndGradientsAreBitwiseIdenticalAfterForksAppendsAndPeeks(
            TextShape shape, Extent extent, boolean hasLora) {
        try (GeneratingPolicy policy = open(shape, hasLora);
                GeneratingPolicy plain = open(shape, hasLora)) {
            policy.keepActivations(new ActivationReuse(extent, ROOM));
            List<int[]> sequences = sample(policy, schedule -> schedule.run(30));
            TokenBatch batch = TokenBatch.of(
                    sequences, sequences.stream().mapToInt(any -> 1).toArray());

            assertThat(isKept(policy, batch)).isTrue();
            assertThat(results(policy, batch)).isDeepEqualTo(results(plain, batch));
        }
    }

    @ParameterizedTest
    @MethodSource("cases")
    @Tag("slow")
    void groupsThatSharePromptsNeedOneRowPerToken(TextShape shape, Extent extent, boolean hasLora) {
        try (GeneratingPolicy policy = open(shape, hasLora);
                GeneratingPolicy plain = open(shape, hasLora)) {
            policy.keepActivations(new ActivationReuse(extent, GROUP_TOKENS));
            TokenBatch batch = twoGroups(policy);

            assertThat(isKept(policy, batch)).isTrue();
            assertThat(results(policy, batch)).isDeepEqualTo(results(plain, batch));
            assertThat(kept(policy).values().size() * Float.BYTES)
                    .isEqualTo(GROUP_TOKENS
                            * shape.activationMemory(Precision.FLOAT32, new CpuArithmetic(true, false))
                                    .reused(extent));
        }
    }

    @ParameterizedTest
    @EnumSource(Extent.class)
    void trainingReadsTheKeptActivations(Extent extent) {
        try (GeneratingPolicy policy = open(TestPolicies.VARIANT, false)) {
            policy.keepActivations(new ActivationReuse(extent, GROUP_TOKENS));
            TokenBatch batch = twoGroups(policy);

            spoil(policy, 0);
            assertThat(results(policy, batch)[1]).doesNotContain(Float.NaN);
            assertThat(results(policy, batch)[2]).contains(Float.NaN);

            spoil(policy, TestPolicies.VARIANT.network().layers().size());
            assertThat(results(policy, batch)[0]).containsOnly(Float.NaN);
        }
    }

    @Test
    void tokensThatFoundNoRoomAreComputedAgain() {
        try (GeneratingPolicy policy = open(TestPolicies.VARIANT, true);
                GeneratingPolicy plain = open(TestPolicies.VARIANT, true)) {
            policy.keepActivations(new ActivationReuse(Extent.ALL, GROUP_TOKENS - 1));
            TokenBatch batch = twoGroups(policy);

            assertThat(isKept(policy, batch)).isFalse();
            assertThat(results(policy, batch)).isDeepEqualTo(results(plain, batch));
        }
    }

    @Test
    void aCompletionIsNotFoundAfterAnotherPrompt() {
        try (GeneratingPolicy policy = open(TestPolicies.VARIANT, false)) {
            policy.keepActivations(new ActivationReuse(Extent.ALL, ROOM));
            List<Family> groups = twoGroups(policy).families();
            Family swapped = new Family(groups.get(0).prompt(), groups.get(1).completions());

            assertThat(isKept(policy, TokenBatch.of(List.of(groups.get(1))))).isTrue();
            assertThat(isKept(policy, TokenBatch.of(List.of(groups.get(1), swapped))))
                    .isFalse();
        }
    }

    @Test
    void aRetriedRolloutTakesNoFurtherRoom() {
        try (GeneratingPolicy policy = open(TestPolicies.VARIANT, false)) {
            policy.keepActivations(new ActivationReuse(Extent.ALL, ROOM));
            twoGroups(policy);
            twoGroups(policy);

            assertThat(kept(policy).reserve(1)).hasValue(GROUP_TOKENS);
        }
    }

    @Test
    void theNextPolicyTakesOverTheMemoryButNoneOfTheActivations() {
        ActivationReuse reuse = new ActivationReuse(Extent.ALL, GROUP_TOKENS);
        long handle;
        TokenBatch earlier;
        try (GeneratingPolicy policy = open(TestPolicies.VARIANT, false)) {
            policy.keepActivations(reuse);
            earlier = twoGroups(policy);
            handle = kept(policy).values().getHandle();
        }
        try (GeneratingPolicy policy = open(TestPolicies.VARIANT, true);
                GeneratingPolicy plain = open(TestPolicies.VARIANT, true)) {
            policy.keepActivations(reuse);

            assertThat(kept(policy).values().getHandle()).isEqualTo(handle);
            assertThat(isKept(policy, earlier)).isFalse();
            TokenBatch batch = twoGroups(policy);
            assertThat(results(policy, batch)).isDeepEqualTo(results(plain, batch));
        }
    }

    @Test
    void concurrentLanesShareTheRoom() {
        try (GeneratingPolicy policy = open(TestPolicies.EVERYTHING, true);
                GeneratingPolicy plain = open(TestPolicies.EVERYTHING, true)) {
            policy.keepActivations(new ActivationReuse(Extent.ALL, 4 * ROOM));
            List<int[]> sequences = IntStream.range(0, 4)
                    .parallel()
                    .boxed()
                    .flatMap(lane -> sample(policy, lane, schedule -> schedule.run(10)).stream())
                    .toList();
            TokenBatch batch = TokenBatch.of(
                    sequences, sequences.stream().mapToInt(any -> 1).toArray());

            assertThat(isKept(policy, batch)).isTrue();
            assertThat(results(policy, batch)).isDeepEqualTo(results(plain, batch));
        }
    }

    private static GeneratingPolicy open(TextShape shape, boolean hasLora) {
        Policy full = NetworkDecodingTest.open(shape, Precision.FLOAT32);
        if (!hasLora) {
            return GeneratingPolicy.of(full);
        }
        Lora lora = new Lora(3, 7, LoraTargets.of(shape).allLinear());
        float[] adapter = Networks.values(AdapterLayout.of(shape, lora).parameters());
        try (full) {
            return GeneratingPolicy.of(full.adapted(lora, TestPolicies.source(adapter)));
        }
    }

    /** Samples two completions of 8 tokens for each of two prompts, of 5 and 17 tokens. */
    private static TokenBatch twoGroups(GeneratingPolicy policy) {
        List<int[]> all = sample(policy, schedule -> {
            schedule.seat(new int[] {1, 1, 3, 3}, SLOTS);
            IntStream.range(0, 8).forEach(token -> schedule.step(SLOTS));
        });
        int last = all.size() - SLOTS.length;
        return TokenBatch.of(
                List.of(family(all.subList(last, last + 2), 5), family(all.subList(last + 2, last + 4), 17)));
    }

    private static Family family(List<int[]> sequences, int prompt) {
        return new Family(
                Arrays.copyOf(sequences.get(0), prompt),
                sequences.stream()
                        .map(all -> Arrays.copyOfRange(all, prompt, all.length))
                        .toList());
    }

    private static List<int[]> sample(GeneratingPolicy policy, Consumer<GroupSchedule> actions) {
        return sample(policy, 5, actions);
    }

    private static List<int[]> sample(GeneratingPolicy policy, int seed, Consumer<GroupSchedule> actions) {
        try (CachedDecoding session =
                CachedDecoding.open(policy, new DecodingSpec(TOKENIZER, SLOTS.length, MAX_LENGTH))) {
            GroupSchedule schedule = new GroupSchedule(session, MAX_LENGTH, new Seed(seed));
            actions.accept(schedule);
            return schedule.samples().stream()
                    .map(Sample::tokens)
                    .map(tokens -> tokens.stream().mapToInt(Integer::intValue).toArray())
                    .toList();
        }
    }

    private static RolloutActivations kept(GeneratingPolicy policy) {
        return policy.rolloutActivations().orElseThrow();
    }

    /** Overwrites what all tokens have kept of a layer, or of the final norm's input, with NaN. */
    private static void spoil(GeneratingPolicy policy, int layer) {
        long[] shape = kept(policy).values().getShape().getShape();
        FloatBuffer values = Tensors.floats(kept(policy).values());
        IntStream.range(0, values.capacity())
                .filter(i -> i / shape[2] % shape[1] == layer)
                .forEach(i -> values.put(i, Float.NaN));
    }

    private static boolean isKept(GeneratingPolicy policy, TokenBatch batch) {
        try (PtNDManager scope = policy.scope()) {
            return !kept(policy).extras(batch, scope).isEmpty();
        }
    }

    /** Returns the log-probabilities of scoring, those of training, and the gradient. */
    private static float[][] results(Policy policy, TokenBatch batch) {
        try (GradientAccumulator gradient = policy.accumulator()) {
            TokenScores trained =
                    gradient.add(batch, 0.9, own -> new TokenDerivatives(own.logp(), own.entropy(), own.values()));
            return new float[][] {
                policy.score(batch, 0.9).logp(), trained.logp(), TestPolicies.floats(gradient.slice(0, gradient.size()))
            };
        }
    }
}
