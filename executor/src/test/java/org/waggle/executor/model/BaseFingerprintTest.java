package org.waggle.executor.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.FloatBytes;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.model.storage.BaseFingerprint;

@Tag("slow")
class BaseFingerprintTest {
    private final Storage storage = new Storage(new Configuration());

    @TempDir
    private Path folder;

    private Path base = Path.of("");
    private Path file = Path.of("");

    @BeforeEach
    void copyAnAdapterOfPeftAndItsBase() throws IOException {
        base = GoldenModels.copy("models/qwen3", folder);
        file = GoldenModels.copy("lora-qwen3", folder).resolve(BaseFingerprint.FILE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v_proj", "embed_tokens", "layers.0.", "layers.1.", "layers.2.", "input_layernorm"})
    void theSmallestFineTuneOfAPartOfTheBaseIsRefused(String part) throws IOException {
        save(open());
        rewriteBase(part);

        assertThatThrownBy(this::open).hasMessageContainingAll(base + " has other weights", "delete waggle_base.json");
    }

    @Test
    void theSameValuesAreAcceptedInOtherShardsAndWithoutTheQuantizationOfTraining() throws IOException {
        save(QuantizedModels.of(open(), Quantization.NF4));
        rewriteBase("no tensor");

        assertThat(base.resolve(WeightFiles.MODEL + WeightFiles.INDEX)).exists();
        assertThat(ModelFolder.small(open().spec()).get(BaseFingerprint.FILE)).isEqualTo(Files.readAllBytes(file));
        assertThat(ModelFolder.whole(open().spec())).doesNotContainKey(BaseFingerprint.FILE);
    }

    @Test
    void anAdapterWithoutAFingerprintFitsAnyBaseAndGetsNoneFromAnExport() throws IOException {
        rewriteBase("v_proj");

        assertThat(ModelFolder.small(open().spec())).doesNotContainKey(BaseFingerprint.FILE);
    }

    @Test
    void aDamagedFingerprintIsNamed() throws IOException {
        Files.writeString(file, "{");

        assertThatThrownBy(this::open).hasMessageContaining(file + ": it is damaged");
    }

    private Model open() {
        return new ModelFolder(storage, storage.qualified(folder + "/lora-qwen3"))
                .model("policy", new PromptRecipe.Plain());
    }

    private void save(Model model) throws IOException {
        Files.write(file, ModelFolder.small(model.withBaseFingerprint().spec()).get(BaseFingerprint.FILE));
    }

    /** Writes the base in float32 shards, and changes the last bit of one value in each tensor of a part. */
    private void rewriteBase(String part) throws IOException {
        List<TensorSpec> tensors = new ArrayList<>();
        List<float[]> values = new ArrayList<>();
        try (WeightFiles files = WeightFiles.open(storage, storage.qualified(base + "/" + WeightFiles.MODEL))) {
            for (String name : files.names()) {
                long[] shape = files.spec(name).shape();
                float[] read = new float[(int) Arrays.stream(shape).reduce(1, Math::multiplyExact)];
                files.read(name, 0, read, 0, read.length);
                read[1] = name.contains(part) ? Math.nextUp(read[1]) : read[1];
                tensors.add(new TensorSpec(name, Dtype.F32, shape));
                values.add(read);
            }
        }
        Files.delete(base.resolve(WeightFiles.MODEL));
        try (WeightFilesWriter writer = WeightFilesWriter.create(
                storage, storage.qualified(base.toString()), WeightFiles.MODEL, tensors, 20_000)) {
            values.forEach(each -> writer.write(FloatBytes.of(each)));
            writer.finish();
        }
    }
}
