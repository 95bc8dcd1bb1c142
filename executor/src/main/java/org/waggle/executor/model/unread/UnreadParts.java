package org.waggle.executor.model.unread;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.storage.Folders;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Warning;
import org.waggle.executor.model.policy.ModelSpec;

/**
 * Reports the weights files and settings in a model's folder that are not read. Generation settings matter only to some
 * uses of a model, so {@link GenerationSettings} reports those.
 *
 * @param base the folder of an adapter's base model, unless that comes from the Hub
 */
public record UnreadParts(Storage storage, Path folder, Optional<Path> base) {
    /** Returns the warnings about the model that was opened from the folder, before any adapter is added to it. */
    public List<Warning> warnings(ModelSpec spec) {
        return Stream.concat(weights(spec), new UnreadSettings(Storage.shown(folder), spec.files()).warnings())
                .toList();
    }

    private Stream<Warning> weights(ModelSpec spec) {
        if (!(spec.adapter() instanceof Lora)) {
            return ofFullModel(folder, spec).stream();
        }
        // Whoever names an adapter inside its base's folder has chosen among the weights there.
        Optional<Warning> ofBase = base.filter(path -> !Folders.contains(path, folder.getParent()))
                .flatMap(path -> ofFullModel(path, spec));
        return Stream.concat(new UnreadWeights(storage, folder).besideAdapter().stream(), ofBase.stream());
    }

    private Optional<Warning> ofFullModel(Path path, ModelSpec spec) {
        UnreadWeights weights = new UnreadWeights(storage, path);
        return spec.modality().select(text -> weights.besideModel(), media -> weights.besidePipeline());
    }
}
