package org.waggle.executor.model;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.model.peft.AdapterTensors;
import org.waggle.executor.model.storage.MultimodalNames;
import org.waggle.executor.model.storage.StoredWeights;

/** Finds out whether an adapter changes the frozen modules of a multimodal model, to which Waggle applies none. */
final class AdaptedTower {
    private AdaptedTower() {}

    /**
     * Returns a tensor that changes such a module. Training on text leaves each B there at 0, and each module that was
     * saved whole equal to the base's.
     */
    static Optional<String> tensor(WeightFiles adapter, Model base) {
        return MultimodalNames.frozenAmong(adapter.names(), base.spec().shape())
                .filter(name -> !name.endsWith(AdapterTensors.A))
                .filter(name ->
                        name.endsWith(AdapterTensors.B) ? !isZero(values(adapter, name)) : !isCopy(adapter, name, base))
                .findFirst();
    }

    private static boolean isZero(float[] values) {
        return IntStream.range(0, values.length).allMatch(i -> values[i] == 0);
    }

    private static boolean isCopy(WeightFiles adapter, String tensor, Model base) {
        if (!(base.weights() instanceof StoredWeights stored)) {
            return false;
        }
        // Older folders lack the first part of the name.
        String name = tensor.substring(AdapterLayout.PREFIX.length()).replaceFirst("^model\\.", "");
        try (WeightFiles files = stored.open()) {
            return files.names().stream()
                    .filter(own -> own.equals(name) || own.equals("model." + name))
                    .anyMatch(own -> Arrays.equals(values(files, own), values(adapter, tensor)));
        }
    }

    private static float[] values(WeightFiles files, String tensor) {
        long size = LongStream.of(files.spec(tensor).shape()).reduce(1, Math::multiplyExact);
        float[] values = new float[Math.toIntExact(size)];
        files.read(tensor, 0, values, 0, values.length);
        return values;
    }
}
