package org.waggle.flow.folder;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.common.weights.WeightFiles;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.ModelFormat;
import org.waggle.flow.network.ImageEncoders;
import org.waggle.flow.network.PartReader;

/** The folders of transformers' image models that rewards use. */
public final class ImageModelFormat implements ModelFormat {
    @Override
    public String marker() {
        return ModelFolder.CONFIG;
    }

    @Override
    public boolean recognizes(ModelFolder folder) {
        return Pattern.compile("\"model_type\"\\s*:\\s*\"(resnet|clip)\"")
                        .matcher(folder.text(ModelFolder.CONFIG))
                        .find()
                && folder.has(ImageEncoders.PROCESSOR);
    }

    @Override
    public List<String> metadata() {
        return List.of(ImageEncoders.PROCESSOR);
    }

    @Override
    public List<String> files(ModelFolder folder) {
        return new PartReader(folder, Optional.empty()).weightFiles(WeightFiles.MODEL);
    }

    @Override
    public Model open(ModelFolder folder, String name, Optional<Seed> random) {
        throw RunException.input(
                "Cannot use %s as a policy or a text reward: it scores images (use it in a reward of type"
                        + " image-classifier or clip)",
                Storage.shown(folder.folder()));
    }

    @Override
    public boolean isReplaceable() {
        return true;
    }
}
