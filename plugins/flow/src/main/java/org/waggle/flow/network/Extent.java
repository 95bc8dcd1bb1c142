package org.waggle.flow.network;

import java.io.Serializable;
import java.util.Collections;
import java.util.List;
import org.waggle.common.architecture.ConfigNode;
import org.waggle.executor.engine.loaded.TensorRows;

/** The shape of a latent or an image. */
public record Extent(int channels, int height, int width) implements Serializable {
    /** Reads {@code in_channels} and {@code sample_size}, whose sides must be multiples of {@code multipleOf}. */
    static Extent of(ConfigNode config, int multipleOf) {
        String key = "sample_size";
        List<Integer> sides =
                config.node().path(key).isArray() ? config.integers(key) : Collections.nCopies(2, config.size(key));
        if (sides.size() != 2 || sides.stream().anyMatch(side -> side < 1 || side % multipleOf != 0)) {
            throw config.invalid(key, "a multiple of %d, or two".formatted(multipleOf));
        }
        int channels = config.size("in_channels");
        config.require("out_channels", channels);
        return new Extent(channels, sides.get(0), sides.get(1));
    }

    /** Returns the number of values. */
    public int size() {
        return channels * height * width;
    }

    /** Returns a tensor with rows of this shape. */
    public TensorRows rows(float[][] values) {
        return new TensorRows(values, channels, height, width);
    }
}
