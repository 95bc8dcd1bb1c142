package org.waggle.driver.report.track;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.ExportEdits;
import org.waggle.executor.model.ModelChoice;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.export.ModelExport.Contents;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.rollout.inference.ModelLoader;

/**
 * Completes a checkpoint's models so that they can be used without their run. Adapters are not merged, since that would
 * change their outputs.
 *
 * @param precision that of training
 */
record FinalModel(Storage storage, Precision precision) {
    /** The subfolder with a copy of an adapter's base, unless that is on the Hub. */
    private static final String BASE = "base";

    private record Text(String path, String text) implements TrackedModel.File {
        @Override
        public long bytes() {
            return text.getBytes(StandardCharsets.UTF_8).length;
        }

        @Override
        public InputStream open() {
            return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }
    }

    TrackedModel of(int step, List<Path> folders) {
        List<TrackedModel.File> files = new ArrayList<>();
        Map<String, TrackedModel.Signature> signatures = new TreeMap<>();
        for (Path folder : folders) {
            String name = folder.getName();
            InferenceModel model = new ModelLoader(storage)
                    .read(folder.toString(), ModelChoice.NEWEST)
                    .in(precision);
            files.addAll(files(model, folder));
            ModelSignatures.of(model).ifPresent(signature -> {
                signatures.put(name, signature);
                ModelSource.resolve(storage, folder.toString())
                        .localBase()
                        .ifPresent(base -> files.addAll(baseFiles(base, name + "/" + BASE + "/")));
            });
        }
        return new TrackedModel(step, files, signatures);
    }

    /** Returns the files of a checkpoint's model, with those that an export would add or replace. */
    private List<TrackedModel.File> files(InferenceModel model, Path folder) {
        Map<String, TrackedModel.File> files = new LinkedHashMap<>();
        ModelFile.of(storage, folder).forEach(file -> files.put(file.path(), file));
        Contents contents = model.spec().adapter() instanceof Lora ? Contents.ADAPTER_ONLY : Contents.MERGED;
        Map<String, String> texts = new TreeMap<>(model.settingsFiles());
        texts.putAll(model.serving(contents).files());
        texts.forEach((name, text) -> {
            String path = folder.getName() + "/" + name;
            files.put(path, new Text(path, text));
        });
        return List.copyOf(files.values());
    }

    /** Lists only the model's own files, since a user's folder may hold anything else. */
    private List<ModelFile> baseFiles(Path base, String prefix) {
        ModelFolder folder = new ModelFolder(storage, base);
        Stream<String> weights = storage.list(base).stream()
                .map(file -> file.getPath().getName())
                .filter(name -> name.endsWith(".safetensors") || name.endsWith(".safetensors.index.json"));
        Stream<String> small = Stream.concat(folder.files().keySet().stream(), Stream.of(ExportEdits.FILE));
        return Stream.concat(small.filter(folder::has), weights)
                .map(name -> new ModelFile(
                        storage, new Path(base, name), prefix + name, storage.length(new Path(base, name))))
                .toList();
    }
}
