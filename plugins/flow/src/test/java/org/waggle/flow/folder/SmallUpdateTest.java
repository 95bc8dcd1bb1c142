package org.waggle.flow.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.nio.FloatBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Seed;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.executor.engine.loaded.TorchModule;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.RandomAdapter;
import org.waggle.executor.model.policy.WeightPieces;
import org.waggle.flow.policy.DiffusionShape;
import org.waggle.flow.schedule.Vectors;

/** AdamW's first step on a UNet's LoRA adapter, which raises the sum of the outputs. */
@Tag("slow")
class SmallUpdateTest {
    private static final Lora LORA = new Lora(16, 16, List.of("to_q", "to_k", "to_v", "to_out.0"));
    private static final List<TensorRows> INPUTS = List.of(random(4, 8, 8), random(), random(16));

    private final Model model;
    private final DiffusionShape shape;
    private final float[] initial;

    SmallUpdateTest(@TempDir Path root) throws IOException {
        TinyPipeline pipeline = TinyPipeline.create(root);
        pipeline.write(
                "unet/config.json",
                Files.readString(root.resolve("unet/config.json")).replace("[4]", "[64]"));
        model = new DiffusersFormat().open(pipeline.folder(), "model", Optional.of(new Seed(0)));
        shape = (DiffusionShape) model.spec().shape();
        initial = new RandomAdapter(shape, LORA, model.base(), new Seed(1))
                .read(0, (int) AdapterLayout.of(shape, LORA).size());
    }

    /** Merged into bfloat16 weights, it would keep about a fifth. */
    @Test
    void aSmallUpdateKeepsItsEffectInBfloat16() {
        double exact = gain(Precision.FLOAT32, 1e-4);

        assertThat(exact).isPositive();
        assertThat(gain(Precision.BFLOAT16, 1e-4)).isCloseTo(exact, withinPercentage(15));
    }

    @Test
    void aNewAdapterChangesNoBit() {
        try (TorchModule base = base(Precision.BFLOAT16);
                TorchModule adapted = adapted(base, initial)) {
            assertThat(adapted.infer(INPUTS)).isDeepEqualTo(base.infer(INPUTS));
        }
    }

    private double gain(Precision precision, double learningRate) {
        try (TorchModule base = base(precision);
                TorchModule before = adapted(base, initial);
                TorchModule.Gradient gradient = before.gradient()) {
            gradient.add(
                    INPUTS,
                    rows -> Stream.of(rows)
                            .map(row -> Vectors.of(row.length, i -> 1))
                            .toArray(float[][]::new));
            FloatBuffer slopes = gradient.sum().slice(0, initial.length);
            try (TorchModule after = adapted(
                    base, Vectors.of(initial.length, i -> initial[i] + learningRate * Math.signum(slopes.get(i))))) {
                return sum(after) - sum(before);
            }
        }
    }

    private TorchModule base(Precision precision) {
        return TorchModule.openBase(
                shape.pipeline().denoiser().module(),
                ComputeSettings.cpu(1, 1).with(1, precision),
                new WeightPieces(model.base(), shape.layout().size(), precision));
    }

    private TorchModule adapted(TorchModule base, float[] values) {
        return base.adapted(
                shape,
                LORA,
                new WeightPieces(
                        (from, length) -> Arrays.copyOfRange(values, (int) from, (int) from + length),
                        values.length,
                        Precision.FLOAT32));
    }

    private static double sum(TorchModule module) {
        return Stream.of(module.infer(INPUTS))
                .flatMapToDouble(row -> IntStream.range(0, row.length).mapToDouble(i -> row[i]))
                .sum();
    }

    private static TensorRows random(int... extents) {
        int size = IntStream.of(extents).reduce(1, Math::multiplyExact);
        return new TensorRows(
                IntStream.range(0, 64)
                        .mapToObj(
                                row -> Vectors.of(size, i -> new Seed(row).at(i).uniform()))
                        .toArray(float[][]::new),
                extents);
    }
}
