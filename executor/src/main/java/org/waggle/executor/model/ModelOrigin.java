package org.waggle.executor.model;

import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;

/**
 * Records in a model's folder the checkpoint that it was written from. That path is private, so it lies where the Hub's
 * client uploads nothing, and is hidden from Git.
 */
public record ModelOrigin(Storage storage, Path folder) {
    private static final String FILE = ".cache/huggingface/waggle_origin.txt";
    private static final String IGNORED = ".cache/huggingface/.gitignore";

    /** The names of the {@link #files}. */
    public static final List<String> NAMES = List.of(FILE, IGNORED);

    /** Returns the texts that record a checkpoint's model or its run, by file name; none for an empty origin. */
    public static Map<String, String> files(String origin) {
        return origin.isEmpty() ? Map.of() : Map.of(FILE, origin, IGNORED, "*");
    }

    /** Returns the folder itself if it is in a checkpoint, else its record, which anyone may have written, or "". */
    public String read() {
        ModelFolder model = new ModelFolder(storage, folder);
        if (model.run().isPresent()) {
            return folder.toString();
        }
        return model.has(FILE) ? model.text(FILE).strip() : "";
    }
}
