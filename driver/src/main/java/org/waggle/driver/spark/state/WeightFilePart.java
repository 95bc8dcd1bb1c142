package org.waggle.driver.spark.state;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.StoredWeights;

/**
 * The range of a model's flat vector that goes into one weight file. A model's last part also has its critic.
 *
 * @param file number of the file, from 0
 * @param from first value
 * @param to end of the values, exclusive
 * @param precision of the values in the files
 * @param largestFileBytes what the model's files are limited to, unless a single tensor is larger
 */
public record WeightFilePart(int file, long from, long to, Precision precision, long largestFileBytes)
        implements Serializable {
    /** Divides a model's trained weights. An adapter of any size has one file, since PEFT and vLLM read no index. */
    public static List<WeightFilePart> of(ModelSpec spec, Precision precision, long largestFileBytes) {
        long largest = spec.adapter() instanceof Lora ? Long.MAX_VALUE : largestFileBytes;
        List<List<TensorSpec>> files = WeightFilesWriter.split(tensors(spec.published(), precision), largest);
        List<WeightFilePart> parts = new ArrayList<>();
        long from = 0;
        for (int file = 0; file < files.size() - 1; file++) {
            long to =
                    from + files.get(file).stream().mapToLong(TensorSpec::bytes).sum() / precision.bytes();
            parts.add(new WeightFilePart(file, from, to, precision, largest));
            from = to;
        }
        parts.add(new WeightFilePart(parts.size(), from, spec.parameters(), precision, largest));
        return parts;
    }

    /** Whether this is the model's last part, whose writer adds everything that follows the trained weights. */
    public boolean isLastOf(ModelSpec spec) {
        return to == spec.parameters();
    }

    static List<TensorSpec> tensors(List<Parameter> parameters, Precision precision) {
        Dtype dtype = precision == Precision.FLOAT32 ? Dtype.F32 : Dtype.BF16;
        return StoredWeights.tensors(parameters).stream()
                .map(tensor -> new TensorSpec(tensor.name(), dtype, tensor.shape()))
                .toList();
    }
}
