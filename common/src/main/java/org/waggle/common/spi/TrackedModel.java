package org.waggle.common.spi;

import java.io.InputStream;
import java.util.List;
import java.util.Map;

/**
 * A model in Hugging Face layout, or in a swarm the models of all nodes.
 *
 * @param step the step after which it was saved
 * @param signatures by model name; a model that batch inference cannot run has none
 */
public record TrackedModel(int step, List<File> files, Map<String, Signature> signatures) {
    public TrackedModel {
        files = List.copyOf(files);
        signatures = Map.copyOf(signatures);
    }

    /** Returns the total size of the files. */
    public long bytes() {
        return files.stream().mapToLong(File::bytes).sum();
    }

    /**
     * How batch inference calls a model.
     *
     * @param required the columns that every row needs, those of the prompt first
     * @param optional the other columns that it reads
     * @param scores whether it scores the column {@code completion} instead of generating
     * @param stop its default stop strings
     * @param release the version of Waggle to run it with
     * @param needsWaggle whether only Waggle can build its input or compute its score
     */
    public record Signature(
            List<String> required,
            List<String> optional,
            boolean scores,
            List<String> stop,
            String release,
            boolean needsWaggle) {
        public Signature {
            required = List.copyOf(required);
            optional = List.copyOf(optional);
            stop = List.copyOf(stop);
        }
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
