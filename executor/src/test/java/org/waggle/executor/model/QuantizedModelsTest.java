package org.waggle.executor.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.FourBitMatrix;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.ModelSpec;

/** The parity suite compares the values with bitsandbytes. */
class QuantizedModelsTest {
    private static final Storage STORAGE = new Storage(new Configuration());

    @TempDir
    private Path folder;

    private static Model read(Path model) {
        return ModelSource.resolve(STORAGE, model.toString()).folder().model("policy", new PromptRecipe.Plain());
    }

    @ParameterizedTest
    @CsvSource({"NF4, FP4", "FP4, NF4"})
    void linearLayersAreQuantizedHoweverTheyAreRead(Quantization format, Quantization other) throws IOException {
        Model plain = read(GoldenModels.copy("models/qwen3", folder));
        Model model = QuantizedModels.of(plain, format);
        int size = (int) model.spec().parameters();
        float[] original = plain.base().read(0, size);
        float[] expected = original.clone();
        for (Parameter parameter : model.spec().trained()) {
            Optional<FourBitMatrix> matrix = model.base().quantized(parameter);
            assertThat(matrix.isPresent())
                    .isEqualTo(model.spec().isQuantized(parameter))
                    .isEqualTo(parameter.name().endsWith("_proj.weight"));
            matrix.ifPresent(codes -> IntStream.range(0, (int) codes.size())
                    .forEach(i -> expected[(int) parameter.offset() + i] = codes.value(i)));
        }
        assertThat(expected).isNotEqualTo(original);
        for (int from = 0; from < size; from += 4999) {
            int to = Math.min(size, from + 4999);
            assertThat(model.base().read(from, to - from)).isEqualTo(Arrays.copyOfRange(expected, from, to));
        }
        assertThat(QuantizedModels.of(model, Quantization.NONE).weights().read(0, size))
                .isEqualTo(original);
        Model changed = QuantizedModels.of(model, other);
        assertThat(changed.base().identity()).isNotEqualTo(model.base().identity());
        assertThat(changed.base().read(0, size))
                .isNotEqualTo(expected)
                .isEqualTo(QuantizedModels.of(plain, other).base().read(0, size));
    }

    @Test
    void evaluationLeavesQuantizedWeightsOutOfTheFloat32State() throws IOException {
        Model plain = read(GoldenModels.copy("models/qwen3", folder));

        ModelSpec spec = QuantizedModels.forEvaluation(QuantizedModels.of(plain, Quantization.NF4), STORAGE)
                .spec();

        assertThat(spec.trained()).allMatch(parameter -> parameter.name().contains(".lora_"));
        assertThat(ModelSpec.size(List.of(spec, spec)))
                .endsWith(" trainable parameters on a base of %,d"
                        .formatted(plain.spec().parameters()));
        assertThat(QuantizedModels.forEvaluation(plain, STORAGE)).isSameAs(plain);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'quantization_config': {'quant_method': 'gptq'} | gptq
            'quantization_config': {'quant_method': 'mxfp4'} | mxfp4
            'quantization_config': {'quant_method': 'bitsandbytes', 'bnb_4bit_quant_type': 'int4'} | bitsandbytes int4
            'quantization_config': {'load_in_8bit': true, 'bnb_4bit_quant_type': 'nf4'} | bitsandbytes int8
            'quantization': {'bits': 4}, 'quantization_config': {'bits': 4} | MLX
            'compression_config': {} | compressed-tensors
            'text_config': {'quantization_config': {'quant_method': 'fp8'}} | fp8
            """)
    void otherFormatsAreRefusedByName(String keys, String format) throws IOException {
        Files.writeString(
                folder.resolve("config.json"),
                "{'model_type': 'gpt2', %s}".formatted(keys).replace('\'', '"'));
        assertThatThrownBy(() -> read(folder))
                .hasMessageContaining("unsupported quantization_config: %s (use the unquantized model", format);
    }

    @Test
    void formatsThatNoConfigurationNamesAreRefusedByTheirFiles() throws IOException {
        for (Path gguf : List.of(Files.createFile(folder.resolve("model-Q4_K_M.gguf")), folder)) {
            assertThatThrownBy(() -> read(gguf)).hasMessageContaining("the GGUF format is not supported (use the");
        }
        Path model = GoldenModels.copy("models/qwen3", folder);
        Files.createFile(model.resolve("converted.gguf"));
        assertThat(read(model).spec().quantization()).isEqualTo(Quantization.NONE);
        Files.createFile(model.resolve("hf_quant_config.json"));
        assertThatThrownBy(() -> read(model)).hasMessageContaining("the ModelOpt format is not supported");
    }
}
