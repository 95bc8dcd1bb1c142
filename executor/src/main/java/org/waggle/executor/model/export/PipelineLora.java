package org.waggle.executor.model.export;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Narrowing;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.policy.MediaShape.LoraFile;

/**
 * A media model's adapter as its pipeline loads it. A pipeline skips tensors with PEFT's names, and does not read alpha
 * from PEFT's configuration. So the tensors are renamed, and B is multiplied by alpha / rank.
 */
record PipelineLora(Model model, Lora lora, LoraFile file) {
    /** Returns nothing for a text model, or a model without an adapter. */
    static Optional<PipelineLora> of(Model model) {
        if (!(model.spec().adapter() instanceof Lora lora)) {
            return Optional.empty();
        }
        return model.spec()
                .modality()
                .select(
                        text -> Optional.empty(),
                        media -> Optional.of(new PipelineLora(model, lora, media.loraFile())));
    }

    void write(Storage storage, Path folder, TensorDtypes dtypes) {
        AdapterLayout layout = AdapterLayout.of(model.spec().shape(), lora);
        List<Parameter> parameters = layout.parameters();
        List<TensorSpec> tensors =
                dtypes.tensors(parameters).stream().map(this::renamed).toList();
        WeightStream values = new WeightStream(model.weights(), parameters);
        try (WeightFilesWriter writer =
                WeightFilesWriter.create(storage, folder, file.name(), tensors, Long.MAX_VALUE)) {
            for (AdapterLayout.Target target : layout.targets()) {
                values.copy(dtypes.tensor(target.a()), writer);
                float[] b = values.next(target.b().size());
                for (int i = 0; i < b.length; i++) {
                    b[i] = (float) (b[i] * lora.scale());
                }
                writer.write(Narrowing.bytes(dtypes.tensor(target.b()), b));
            }
            writer.finish();
        }
    }

    private TensorSpec renamed(TensorSpec tensor) {
        String name = file.prefix() + tensor.name().substring(AdapterLayout.PREFIX.length());
        return new TensorSpec(name, tensor.dtype(), tensor.shape());
    }
}
