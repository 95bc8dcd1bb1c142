package org.waggle.common.spi;

import java.io.InputStream;
import java.util.List;

/**
 * A model in Hugging Face layout, or in a swarm the models of all nodes.
 *
 * @param step the step after which it was saved
 */
public record TrackedModel(int step, List<File> files) {
    public TrackedModel {
        files = List.copyOf(files);
    }

    /** Returns the total size of the files. */
    public long bytes() {
        return files.stream().mapToLong(File::bytes).sum();
    }

    /** A file of a model. */
    public interface File {
        /** Returns the path, which starts with the model's name: {@code policy/model.safetensors}. */
        String path();

        /** Returns the file size. */
        long bytes();

        /** Opens the file; the caller closes the stream. */
        InputStream open();
    }
}
