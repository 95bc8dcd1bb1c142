package org.waggle.driver.report.track;

import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.storage.Storage;

/**
 * A file of a model in a checkpoint.
 *
 * @param path its relative path, starting with the name of the model's folder
 * @param bytes its length
 */
record ModelFile(Storage storage, Path file, String path, long bytes) implements TrackedModel.File {
    /** The files of a model's folder, including subfolders such as the critic's. */
    static List<TrackedModel.File> of(Storage storage, Path folder) {
        return below(storage, folder, folder.getName()).toList();
    }

    private static Stream<TrackedModel.File> below(Storage storage, Path folder, String prefix) {
        return storage.list(folder).stream().flatMap(status -> {
            String path = prefix + "/" + status.getPath().getName();
            return status.isFile()
                    ? Stream.of(new ModelFile(storage, status.getPath(), path, status.getLen()))
                    : below(storage, status.getPath(), path);
        });
    }

    @Override
    public InputStream open() {
        return Storage.reading(file, () -> storage.fileSystem(file).open(file));
    }
}
