package org.waggle.driver.report.track;

import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackerFiles;
import org.waggle.common.storage.GrowingFile;
import org.waggle.common.storage.Storage;

/** Gives trackers access to the files under {@code root}, by default the run's folder. */
record FolderFiles(Storage storage, Path root) implements TrackerFiles {
    @Override
    public Optional<String> read(String path) {
        Path file = new Path(root, path);
        return storage.exists(file)
                ? Optional.of(new String(storage.read(file), StandardCharsets.UTF_8))
                : Optional.empty();
    }

    @Override
    public void write(String path, String text) {
        storage.replace(new Path(root, path), text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public OutputStream create(String path) {
        return new GrowingFile(storage, new Path(root, path), new byte[0]);
    }

    @Override
    public void copy(TrackedModel.File file) {
        storage.replaceBy(new Path(root, file.path()), target -> {
            try (InputStream in = file.open();
                    OutputStream out = storage.create(target)) {
                in.transferTo(out);
            }
        });
    }

    /**
     * Returns the files under a URI. Rewrites {@code s3:} to stock Hadoop's {@code s3a:}, unless {@code s3:} is
     * configured, as on EMR and Databricks.
     */
    @Override
    public TrackerFiles at(String uri) {
        boolean hasS3 = storage.configuration().get("fs.s3.impl") != null;
        return new FolderFiles(storage, storage.qualified(hasS3 ? uri : uri.replaceFirst("^s3://", "s3a://")));
    }
}
