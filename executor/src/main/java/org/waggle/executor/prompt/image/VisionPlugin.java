package org.waggle.executor.prompt.image;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.spi.Plugin;

/** A plugin that lets multimodal language models read images. */
public interface VisionPlugin extends Plugin {
    /**
     * Returns how a model reads images; empty if this plugin does not know its {@code model_type}.
     *
     * @param files the small files of the model's folder by name, with {@code config.json} and its processor's settings
     * @throws org.waggle.common.failure.RunException if the tower or a setting of the processor is unsupported
     */
    Optional<Vision> vision(Map<String, String> files);

    /** Asks the installed plugins. Call it only for prompts with images: a model that reads text needs no processor. */
    static Optional<Vision> of(Map<String, String> files) {
        return Plugin.installed().stream()
                .filter(VisionPlugin.class::isInstance)
                .flatMap(plugin -> ((VisionPlugin) plugin).vision(files).stream())
                .findFirst();
    }
}
