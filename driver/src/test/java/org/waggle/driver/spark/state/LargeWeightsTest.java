package org.waggle.driver.spark.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.waggle.common.data.BFloat16;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.FrozenTensors;
import org.waggle.executor.model.storage.StoredWeights;

/** Reads and writes a few shards of models of 30 billion parameters. Their files are holes, and take no space. */
@Tag("slow")
class LargeWeightsTest {
    private static final int SHARDS = 2048;

    private final Storage storage = new Storage(new Configuration());

    @TempDir
    private java.nio.file.Path local;

    /** Writes a bfloat16 file in which value {@code marks[i]} of the flat vector is i + 1, and all others are 0. */
    private Path sparse(List<Parameter> parameters, long... marks) throws IOException {
        ObjectNode header = JsonNodeFactory.instance.objectNode();
        long end = 0;
        for (TensorSpec tensor : WeightFilePart.tensors(parameters, Precision.BFLOAT16)) {
            ObjectNode entry = header.putObject(tensor.name()).put("dtype", "BF16");
            Arrays.stream(tensor.shape()).forEach(entry.putArray("shape")::add);
            entry.putArray("data_offsets").add(end).add(end + tensor.bytes());
            end += tensor.bytes();
        }
        byte[] json = header.toString().getBytes(StandardCharsets.UTF_8);
        try (RandomAccessFile file =
                new RandomAccessFile(local.resolve(WeightFiles.MODEL).toFile(), "rw")) {
            file.writeLong(Long.reverseBytes(json.length));
            file.write(json);
            long begin = file.getFilePointer();
            file.setLength(begin + end);
            for (int i = 0; i < marks.length; i++) {
                file.seek(begin + 2 * marks[i]);
                file.writeShort(Short.reverseBytes(BFloat16.round(i + 1f)));
            }
        }
        return new Path(local.toUri());
    }

    private static long allocatedBytes() {
        return ((com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean()).getCurrentThreadAllocatedBytes();
    }

    @ParameterizedTest
    @EnumSource(LargeShape.class)
    void aShardIsReadFromAnyOffsetWithoutTheRestOfItsTensor(LargeShape model) throws IOException {
        ModelSpec spec = model.spec();
        // The first is beyond byte 2^31 of Gemma's embeddings.
        long[] marks = {(1L << 30) + 3, (1L << 31) + 1, (1L << 32) + 2, spec.parameters() - 1};
        InitialWeights weights =
                StoredWeights.of(new SerializableStorage(storage.configuration()), sparse(spec.trained(), marks), spec);
        ShardLayout layout = ShardLayout.of(List.of(spec), SHARDS);
        assertThat(weights.read(0, 1)).containsExactly(0);

        for (int i = 0; i < marks.length; i++) {
            int shard = layout.holding(0, marks[i]);
            long before = allocatedBytes();
            float[] values = weights.read(layout.from(shard), layout.length(shard));

            assertThat(allocatedBytes() - before).isLessThan(3 * layout.maxBytes());
            assertThat(values[(int) (marks[i] - layout.from(shard))]).isEqualTo(i + 1f);
        }
    }

    @ParameterizedTest
    @EnumSource(LargeShape.class)
    void thePartsCoverTheModelAndOnlyASingleTensorExceedsTheLargestFile(LargeShape model) {
        ModelSpec spec = model.spec();
        List<Long> sizes = spec.trained().stream().map(Parameter::size).toList();
        long end = 0;

        for (WeightFilePart part : WeightFilePart.of(spec, Precision.FLOAT32, WeightFilesWriter.LARGEST_FILE_BYTES)) {
            assertThat(part.from()).isEqualTo(end);
            end = part.to();
            long values = part.to() - part.from();
            assertThat(4 * values <= 5_000_000_000L || sizes.contains(values)).isTrue();
        }
        assertThat(end).isEqualTo(spec.parameters()).isGreaterThan(27_000_000_000L);
    }

    @Test
    void aFileAtTheEndOfALargeModelIsWrittenFromItsOwnShardsAlone() {
        ModelSpec spec = LargeShape.QWEN_32B.spec();
        // Each of the 771 tensors gets its own file, and the last but one is the final norm.
        WeightFilePart norm = WeightFilePart.of(spec, Precision.FLOAT32, 1).get(769);
        float[] values = new float[6000];
        IntStream.range(0, values.length).forEach(i -> values[i] = i);

        try (TrainedWeightsWriter writer =
                new TrainedWeightsWriter(storage, new Path(local.toUri()), "m", spec, FrozenTensors.NONE, norm)) {
            writer.write(WeightShard.of(Precision.FLOAT32, 7, norm.from() - 100, Arrays.copyOf(values, 3000)));
            writer.write(
                    WeightShard.of(Precision.FLOAT32, 8, norm.from() + 2900, Arrays.copyOfRange(values, 3000, 6000)));
            assertThat(writer.finish())
                    .extracting(ChecksummedFile::path)
                    .containsExactly("m/model-00770-of-00771.safetensors");
        }

        assertThat(norm.from()).isEqualTo(32_763_876_352L - 152_064L * 5120 - 5120);
        Path file = new Path(local.resolve("m/model-00770-of-00771.safetensors").toUri());
        try (WeightFiles files = WeightFiles.open(storage, file)) {
            float[] read = new float[5120];
            files.read("model.norm.weight", 0, read, 0, read.length);
            assertThat(read).isEqualTo(Arrays.copyOfRange(values, 100, 5220));
        }
    }

    @Test
    void anAdapterOfAnySizeStaysInOneFile() {
        ModelSpec spec = LargeShape.QWEN_32B
                .spec()
                .with(new Lora(256, 256, List.of("up_proj", "gate_proj", "down_proj")), Map.of());

        assertThat(4 * spec.parameters()).isGreaterThan(WeightFilesWriter.LARGEST_FILE_BYTES);
        assertThat(WeightFilePart.of(spec, Precision.FLOAT32, WeightFilesWriter.LARGEST_FILE_BYTES))
                .hasSize(1);
    }
}
