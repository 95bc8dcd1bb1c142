package org.waggle.executor.model.export;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.Dtype;
import org.waggle.common.weights.TensorSpec;
import org.waggle.common.weights.WeightFiles;
import org.waggle.common.weights.WeightFilesWriter;
import org.waggle.executor.engine.AdapterLayout;
import org.waggle.executor.engine.ParameterLayout;
import org.waggle.executor.engine.ParameterLayout.Parameter;
import org.waggle.executor.engine.SavedModules;
import org.waggle.executor.engine.config.ModelConfig;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.lora.LoraTargets;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.model.peft.PeftClass;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.storage.BaseFingerprint;
import org.waggle.executor.model.storage.FrozenTensors;
import org.waggle.executor.prompt.image.ImageProcessor;

/**
 * Writes a model as a new folder in Hugging Face layout, one tensor at a time.
 *
 * <p>The weights' file, or their index, appears last and atomically. So a killed export cannot be loaded.
 *
 * @param storage Hadoop's file systems
 * @param folder must not exist
 * @param dtype of the weights; {@link FrozenTensors} keep theirs
 * @param contents what is written of a model with an adapter
 */
public record ModelExport(Storage storage, Path folder, ExportDtype dtype, Contents contents) {
    /** Selects whether an export holds the complete model or only its LoRA adapter. */
    public enum Contents {
        /** A complete model, with any adapter merged into its dequantized base. */
        MERGED,
        /** The adapter in PEFT's format, which names its base; for a media model also in its library's format. */
        ADAPTER_ONLY,
        /** As {@link #ADAPTER_ONLY}, but with the module names that a multimodal base has as a text model. */
        TEXT_ADAPTER
    }

    /** Fails if the folder already exists. */
    public void check() {
        if (storage.exists(folder)) {
            throw RunException.input(
                    "Cannot write %s: it already exists (choose another folder, or remove it)", Storage.shown(folder));
        }
    }

    /**
     * Writes a model with its prompt settings. A failure leaves no folder.
     *
     * @param further texts by file name, which replace or add to the model's own files
     * @throws RunException if the folder exists, the adapter to write is missing or has no form that PEFT loads, or a
     *     weight overflows the dtype
     */
    public void write(Model model, Map<String, String> further) {
        check();
        ImageProcessor.requireOwnTower(model.spec().files(), "write the model");
        if (contents != Contents.MERGED) {
            requireAdapter(model.spec());
        }
        BaseFingerprint.requireUnchanged(model.spec(), model.base());
        Function<String, TensorDtypes> dtypes = dtype.resolve(storage, model);
        TensorDtypes trained = dtypes.apply(model.spec().weightsFile());
        try {
            if (contents != Contents.MERGED) {
                writeFiles(adapterFiles(model.spec()), further);
                PipelineLora.of(model).ifPresent(pipeline -> pipeline.write(storage, folder, trained));
                writeAdapter(model, trained);
            } else {
                writeFiles(smallFiles(model.spec(), dtypes), further);
                FrozenFiles.write(model.spec(), storage, folder, "", dtypes);
                writeMerged(model, trained);
            }
        } catch (RuntimeException e) {
            deleteAfter(e);
            throw e;
        }
    }

    private static void requireAdapter(ModelSpec spec) {
        if (!(spec.adapter() instanceof Lora lora)) {
            throw RunException.input(
                    "Cannot write only the adapter: the model has none (write the whole model, or use a run that trained with LoRA)");
        }
        List<String> stacked = LoraTargets.of(spec.shape()).stackedAmong(lora.targets());
        if (!stacked.isEmpty()) {
            throw RunException.input(
                    "Cannot write only the adapter: its targets %s adapt each routed expert, which PEFT would skip when it loads the adapter (write the whole model)",
                    stacked);
        }
    }

    private void deleteAfter(RuntimeException failure) {
        try {
            storage.delete(folder);
        } catch (RunException e) {
            failure.addSuppressed(e);
        }
    }

    private void writeFiles(Map<String, byte[]> own, Map<String, String> further) {
        Map<String, byte[]> files = new TreeMap<>(own);
        further.forEach((name, text) -> files.put(name, text.getBytes(StandardCharsets.UTF_8)));
        files.forEach((name, bytes) -> storage.replace(new Path(folder, name), bytes));
    }

    private boolean renames(ModelSpec spec) {
        return contents == Contents.TEXT_ADAPTER && new PeftClass(spec).isMultimodal();
    }

    private Map<String, byte[]> adapterFiles(ModelSpec spec) {
        Map<String, byte[]> files = new TreeMap<>(ModelFolder.small(spec));
        if (renames(spec)) {
            files.put(AdapterConfig.FILE, new PeftClass(spec).textConfig().getBytes(StandardCharsets.UTF_8));
        }
        return files;
    }

    /**
     * Returns the files to export besides the weights. The configurations declare the exported dtypes, because
     * transformers loads each weight file in the declared dtype.
     */
    private static Map<String, byte[]> smallFiles(ModelSpec spec, Function<String, TensorDtypes> dtypes) {
        Map<String, byte[]> files = new TreeMap<>(ModelFolder.whole(spec));
        if (untiedHead(spec).isPresent()) {
            files.computeIfPresent(
                    ModelFolder.CONFIG,
                    (name, json) -> ModelConfig.untied(new String(json, StandardCharsets.UTF_8))
                            .getBytes(StandardCharsets.UTF_8));
        }
        List<String> weightFiles = new ArrayList<>(List.of(spec.weightsFile()));
        weightFiles.addAll(spec.modality().frozen().keySet());
        for (String file : weightFiles) {
            TensorDtypes written = dtypes.apply(file);
            if (written.main() != Dtype.F32) {
                files.computeIfPresent(
                        file.substring(0, file.lastIndexOf('/') + 1) + ModelFolder.CONFIG,
                        (name, json) -> ModelConfig.withDtype(new String(json, StandardCharsets.UTF_8), written.name())
                                .getBytes(StandardCharsets.UTF_8));
            }
        }
        return files;
    }

    private static Optional<SavedModules> savedModules(ModelSpec spec) {
        return spec.adapter() instanceof Lora lora
                ? Optional.of(new SavedModules(spec.shape(), lora))
                : Optional.empty();
    }

    private static Optional<Parameter> untiedHead(ModelSpec spec) {
        return savedModules(spec).flatMap(SavedModules::untiedHead);
    }

    /** Returns an adapter's embeddings under the name of the LM head, if they are tied. PEFT needs both in the file. */
    private static Optional<Parameter> tiedHead(ModelSpec spec) {
        return savedModules(spec)
                .flatMap(SavedModules::sharedCopy)
                .flatMap(embeddings -> spec.published().stream()
                        .filter(own -> own.name().equals(AdapterLayout.PREFIX + embeddings.name()))
                        .findFirst())
                .map(own -> new Parameter(
                        AdapterLayout.PREFIX + ParameterLayout.HEAD, own.shape(), own.offset(), own.role()));
    }

    private static List<Parameter> with(List<Parameter> parameters, Optional<Parameter> last) {
        return Stream.concat(parameters.stream(), last.stream()).toList();
    }

    private void writeAdapter(Model model, TensorDtypes dtypes) {
        List<Parameter> parameters = model.spec().published();
        Optional<Parameter> tied = tiedHead(model.spec());
        List<TensorSpec> tensors = dtypes.tensors(with(parameters, tied)).stream()
                .map(own -> renames(model.spec())
                        ? new TensorSpec(PeftClass.textName(own.name()), own.dtype(), own.shape())
                        : own)
                .toList();
        // PEFT reads no shards.
        try (WeightFilesWriter writer =
                WeightFilesWriter.create(storage, folder, WeightFiles.ADAPTER, tensors, Long.MAX_VALUE)) {
            copy(model.weights(), parameters, dtypes, writer);
            tied.ifPresent(head -> WeightStream.of(model.weights(), head).copy(dtypes.tensor(head), writer));
            writer.finish();
        }
    }

    private void writeMerged(Model model, TensorDtypes dtypes) {
        ModelSpec spec = model.spec();
        List<Parameter> parameters = spec.shape().layout().parameters();
        FrozenTensors frozen = FrozenTensors.of(spec.shape(), model.base());
        try (WeightFilesWriter writer = WeightFilesWriter.create(
                storage,
                folder,
                spec.weightsFile(),
                frozen.after(dtypes.tensors(with(parameters, untiedHead(spec)))),
                WeightFilesWriter.LARGEST_FILE_BYTES)) {
            if (spec.adapter() instanceof Lora lora) {
                new AdapterMerge(model, lora).write(dtypes, writer);
            } else {
                copy(model.base(), parameters, dtypes, writer);
            }
            frozen.copyTo(writer);
            writer.finish();
        }
    }

    private static void copy(
            InitialWeights weights, List<Parameter> parameters, TensorDtypes dtypes, WeightFilesWriter writer) {
        WeightStream values = new WeightStream(weights, parameters);
        dtypes.tensors(parameters).forEach(tensor -> values.copy(tensor, writer));
    }
}
