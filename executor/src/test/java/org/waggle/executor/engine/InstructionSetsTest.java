package org.waggle.executor.engine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.DecodingSession;
import org.waggle.executor.OldestCpu;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.engine.network.Networks;
import org.waggle.executor.engine.network.TestPolicies;
import org.waggle.executor.engine.runtime.TorchRuntime;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** With the CPU kernels, the families that the manual names compute the same on any instruction set. */
@EnabledIf("hasKernels")
@Tag("slow")
class InstructionSetsTest {
    private static final String SIZES = """
            'vocab_size': 37, 'hidden_size': 40, 'intermediate_size': 56, 'num_hidden_layers': 2,
            'num_attention_heads': 4, 'num_key_value_heads': 2, 'max_position_embeddings': 64,
            """;

    private static final List<String> FAMILIES = List.of(
            "'model_type': 'llama', 'attention_bias': true, 'mlp_bias': true",
            "'model_type': 'qwen3', 'head_dim': 12",
            "'model_type': 'granite', 'residual_multiplier': 0.22, 'embedding_multiplier': 12, 'logits_scaling': 8",
            "'model_type': 'gemma2', 'head_dim': 12, 'sliding_window': 5",
            "'model_type': 'gemma3_text', 'head_dim': 12, 'sliding_window': 5",
            "'model_type': 'olmo2'");

    private static final int[] IDS =
            IntStream.range(0, 40).map(i -> (3 + i * i) % 37).toArray();

    static boolean hasKernels() {
        return TorchRuntime.instance().kernels().isLoaded();
    }

    @Test
    void scoresGradientsAndSamplesAreBitwiseIdenticalOnTheOldestCpuAndWithOtherThreads() throws IOException {
        ProcessBuilder other = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                InstructionSetsTest.class.getName());
        other.environment().putAll(OldestCpu.ENVIRONMENT);
        Process process = other.redirectError(ProcessBuilder.Redirect.DISCARD).start();
        try (BufferedReader output = process.inputReader()) {
            List<String> expected = hashes(2);
            assertThat(output.readLine()).isEqualTo("portable");
            assertThat(output.lines()).containsExactlyElementsOf(expected);
        } finally {
            process.destroy();
        }
    }

    /** Prints the instruction set of this process, and its hashes. */
    public static void main(String[] arguments) {
        System.out.println(TorchRuntime.instance().kernels().instructionSet());
        hashes(1).forEach(System.out::println);
    }

    private static List<String> hashes(int threads) {
        List<String> lines = new ArrayList<>();
        for (String family : FAMILIES) {
            TextShape shape = ModelConfig.read(("{" + SIZES + family + "}").replace('\'', '"'), "config.json");
            lines.add(family + hashes(shape, threads));
        }
        lines.add("gpt2" + hashes(Networks.gpt2(""), threads));
        return lines;
    }

    private static List<Integer> hashes(TextShape model, int threads) {
        TextShape shape = model.withValues(1);
        Lora lora = new Lora(3, 7, LoraTargets.of(shape).allLinear());
        float[] adapter = Networks.values(AdapterLayout.of(shape, lora).parameters());
        WeightSource weights =
                TestPolicies.source(Networks.values(shape.layout().parameters()));
        try (Policy full = shape.open(ComputeSettings.cpu(threads, 16), weights);
                Policy adapted = full.adapted(lora, TestPolicies.source(adapter))) {
            return List.of(trained(full), sampled(full), trained(adapted), sampled(adapted));
        }
    }

    private static int trained(Policy policy) {
        try (GradientAccumulator gradient = policy.accumulator()) {
            TokenScores scores = gradient.add(
                    TokenBatch.of(List.of(IDS, Arrays.copyOf(IDS, 9)), new int[] {1, 4}),
                    0.7,
                    own -> new TokenDerivatives(own.logp(), own.entropy(), own.values()));
            float[] sum = TestPolicies.floats(gradient.slice(0, gradient.size()));
            return Arrays.deepHashCode(new Object[] {scores.logp(), scores.entropy(), scores.values(), sum});
        }
    }

    private static int sampled(Policy policy) {
        int[] slots = {0, 1};
        List<Object> results = new ArrayList<>();
        try (Tokenizer tokenizer = TestPolicies.goldenTokenizer();
                DecodingSession session = policy.session(new DecodingSpec(tokenizer, slots.length, 32));
                DecodingSession.Prefix prefix = session.prefill(List.of(Arrays.copyOf(IDS, 7)))) {
            session.seat(prefix, new int[slots.length], slots);
            for (int token = 0; token < 6; token++) {
                DecodingSession.Draw draw =
                        session.step(slots, new float[] {0.3f, 0.8f}, new SamplingSettings(0.7, 20, 1, 0, 8));
                results.addAll(List.of(draw.tokens(), draw.logpSampled(), draw.logpPolicy(), draw.entropy()));
            }
        }
        return Arrays.deepHashCode(results.toArray());
    }
}
