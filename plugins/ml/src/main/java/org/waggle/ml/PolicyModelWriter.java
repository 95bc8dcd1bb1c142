package org.waggle.ml;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.apache.hadoop.fs.Path;
import org.apache.spark.ml.param.ParamMap;
import org.apache.spark.ml.util.MLWriter;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.failure.Secrets;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.table.InferenceHints;
import org.waggle.driver.table.ModelWarnings;
import org.waggle.driver.table.RunTables;
import org.waggle.driver.table.TableModel;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.RunFolders;
import org.waggle.executor.model.export.ExportDtype;
import org.waggle.executor.model.export.ModelExport;
import org.waggle.executor.model.storage.StoredWeights;

/** Saves a {@link PolicyModel} with its weights. It can safely overwrite the path that the weights are read from. */
final class PolicyModelWriter extends MLWriter {
    /** The model's folder within a saved stage. */
    static final String FOLDER = RunFolders.OF_STAGE;

    private static final String DTYPE = "dtype";

    private final PolicyModel model;

    PolicyModelWriter(PolicyModel model) {
        this.model = model;
    }

    @Override
    public void save(String path) throws IOException {
        Storage storage = storage();
        Path target = storage.qualified(path);
        Path source = storage.qualified(model.getOrDefault(model.source()));
        if (shouldOverwrite() && storage.exists(target)) {
            overwrite(storage, target);
        } else if (isFlat() && storage.exists(new RunFolder(target).recipe())) {
            throw RunException.input(
                    "Cannot save to %s: it holds a run, whose checkpoints, metrics and rollouts overwriting would delete"
                            + " (choose another folder, such as %s)",
                    path, new Path(path, "final"));
        } else if (isFlat() && storage.exists(target)) {
            throw RunException.input(
                    "Cannot save to %s: it already exists (write().overwrite().save replaces it)", path);
        } else if (model.backup().isPresent() && !storage.exists(source)) {
            saveLastCopy(path, model.backup().orElseThrow());
        } else {
            super.save(path);
        }
        if (source.equals(target) || !storage.exists(source)) {
            // Failing here would leave a pipeline half written, and the earlier backup has the same model.
            model.readFrom(storage, target, failure -> model.backup().or(() -> ModelBackup.warn(failure)));
        }
    }

    /**
     * Overwrites the target. If it holds the adapter's base model, saving only the adapter is rejected, and after a
     * merged save the model switches to the merged weights, so that the adapter is not applied twice.
     */
    private void overwrite(Storage storage, Path target) throws IOException {
        boolean replacesBase = holdsBase(target);
        if (replacesBase && contents() != ModelExport.Contents.MERGED) {
            throw RunException.input(
                    "Cannot save only the adapter to %s: overwriting would delete its base model (choose another folder)",
                    Storage.shown(target));
        }
        replace(storage, target);
        if (replacesBase) {
            InferenceHints.print(WarningKind.ADAPTER_BASE_OVERWRITTEN.of(
                    "%s was the adapter's base model, and now holds their merge; loading %s again would apply the adapter twice"
                            .formatted(Storage.shown(target), model.getOrDefault(model.source()))));
            model.readFrom(storage, target, ModelBackup::warn);
        }
    }

    private boolean holdsBase(Path folder) {
        // A full model's backup is copied without being opened.
        if (model.backup()
                .filter(backup -> backup.contents() == ModelExport.Contents.MERGED)
                .isPresent()) {
            return false;
        }
        Model saved = open().model().model();
        return saved.spec().adapter() instanceof Lora
                && saved.base() instanceof StoredWeights base
                && RunTables.isInside(sparkSession(), base.file(), folder.toString());
    }

    /**
     * Saves a model whose source has been deleted, as when Spark overwrites a pipeline. On failure, the backup is kept
     * in a folder that the error names.
     */
    private void saveLastCopy(String path, ModelBackup backup) throws IOException {
        try {
            super.save(path);
        } catch (IOException | RuntimeException e) {
            throw new IOException(
                    "Cannot save the model to %s: %s. Its weights are kept in %s"
                            .formatted(path, e.getMessage(), backup.keep()),
                    e);
        }
    }

    /**
     * Replaces the target, deleting the old folder only once the new folder is in place. Spark would delete the target
     * first.
     */
    private void replace(Storage storage, Path target) throws IOException {
        UUID id = UUID.randomUUID();
        Path fresh = LiteralPaths.withSuffix(target, ".new-" + id);
        Path old = LiteralPaths.withSuffix(target, ".old-" + id);
        try {
            saveImpl(fresh.toString());
            rename(storage, target, old);
        } catch (IOException | RuntimeException e) {
            storage.delete(fresh);
            throw e;
        }
        rename(storage, fresh, target);
        storage.delete(old);
    }

    private static void rename(Storage storage, Path from, Path to) throws IOException {
        if (!storage.fileSystem(from).rename(from, to)) {
            throw new IOException("Cannot rename %s to %s".formatted(from, to));
        }
    }

    @Override
    public void saveImpl(String path) {
        Storage storage = storage();
        Path folder = isFlat() ? storage.qualified(path) : new Path(storage.qualified(path), FOLDER);
        ModelExport export = new ModelExport(
                storage, folder, option(DTYPE).map(ExportDtype::parse).orElse(ExportDtype.FLOAT32), contents());
        Optional<ModelBackup> unchanged =
                model.backup().filter(backup -> option(DTYPE).isEmpty() && backup.contents() == export.contents());
        try {
            if (unchanged.isPresent()) {
                unchanged.get().copyTo(storage, folder);
            } else if (option("asTrained").filter(Boolean::parseBoolean).isPresent()) {
                onChosenBase(open()).saveAsTrained(export);
            } else {
                onChosenBase(open()).save(export);
            }
            new ModelWarnings(storage, model.files()).copyTo(folder);
            params().session(sparkSession()).saveImpl(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the writer of the params. An environment or a reward can hold secrets, and loading clears both, so they
     * are only marked as having been set.
     */
    private MLWriter params() {
        PolicyModel saved = model.copy(ParamMap.empty());
        if (saved.needsEnvironment()) {
            saved.setEnvironment(Secrets.MASK);
        }
        if (!saved.getOrDefault(saved.reward()).isEmpty()) {
            saved.setReward(Secrets.MASK);
        }
        return new ParamsWriter(saved);
    }

    /**
     * Applies the {@code quantization} param to a LoRA model's base. A full model is returned unchanged, since the
     * saved param quantizes it again after loading.
     */
    private TableModel onChosenBase(TableModel opened) {
        if (!(opened.model().spec().adapter() instanceof Lora)) {
            return opened;
        }
        String quantization = model.getOrDefault(model.quantization());
        if (contents() == ModelExport.Contents.MERGED
                && Quantization.parse(quantization).isFourBit()) {
            throw RunException.input(
                    "Cannot merge the adapter while the param quantization is %s: loading would quantize the merged weights and round the adapter away (save only the adapter, or set the param to auto)",
                    quantization);
        }
        return opened.quantized(quantization);
    }

    private TableModel open() {
        return TableModel.open(sparkSession(), model.files());
    }

    private ModelExport.Contents contents() {
        String value = option("adapterOnly").orElse("false");
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> ModelExport.Contents.ADAPTER_ONLY;
            case "text" -> ModelExport.Contents.TEXT_ADAPTER;
            case "false" -> ModelExport.Contents.MERGED;
            default -> throw RunException.input("Invalid adapterOnly: %s (must be true, false or text)", value);
        };
    }

    /** Returns a writer option. Spark stores option keys in lower case. */
    private Optional<String> option(String name) {
        return Optional.of(name.toLowerCase(Locale.ROOT))
                .map(key -> optionMap().get(key))
                .filter(value -> value.isDefined())
                .map(value -> value.get());
    }

    private boolean isFlat() {
        return optionMap().get("layout").contains("huggingface");
    }

    private Storage storage() {
        return HadoopSettings.storage(sc());
    }
}
