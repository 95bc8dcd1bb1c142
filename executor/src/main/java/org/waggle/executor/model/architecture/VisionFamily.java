package org.waggle.executor.model.architecture;

import org.waggle.common.architecture.ConfigNode;
import org.waggle.common.architecture.ImageInput;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.architecture.Network;

/**
 * A multimodal family whose decoder can read images. Their rows come from a plugin's tower, which text does not need.
 */
abstract class VisionFamily extends Family {
    static final String TEXT_CONFIG = "text_config";

    private final Multimodal decoder;

    VisionFamily(Multimodal decoder) {
        super(decoder.modelType(), decoder.classes().toArray(String[]::new));
        this.decoder = decoder;
    }

    @Override
    public Network read(ConfigNode stored) {
        ConfigNode config = current(stored);
        Network network = decoder.read(config);
        return network.reading(images(config, network));
    }

    /** Returns how the decoder reads images, given the whole configuration. */
    abstract ImageInput images(ConfigNode config, Network network);

    /** Returns a configuration as transformers would write it today. */
    ConfigNode current(ConfigNode stored) {
        return stored;
    }
}
