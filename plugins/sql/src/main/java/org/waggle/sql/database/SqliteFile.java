package org.waggle.sql.database;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.TableReader.Snapshot;

/**
 * A SQLite file of a snapshot, on any file system.
 *
 * @param name of its database
 */
public record SqliteFile(Snapshot snapshot, String name, String uri) implements Serializable {

    /**
     * Returns the URI with which SQLite opens this file as immutable, so that no locks or journal are needed. Each JVM
     * downloads a remote file on first use.
     */
    String readOnlyUri() {
        org.apache.hadoop.fs.Path path = new org.apache.hadoop.fs.Path(uri);
        Path local = "file".equals(path.toUri().getScheme())
                ? Path.of(path.toUri().getPath())
                : TemporaryDatabases.OF_PROCESS.file(snapshot.id() + uri, () -> download(path));
        return local.toUri() + "?mode=ro&immutable=1";
    }

    private Path download(org.apache.hadoop.fs.Path remote) {
        try (InputStream in = snapshot.storage().open().fileSystem(remote).open(remote)) {
            Path local = Files.createTempFile("waggle-", ".sqlite");
            local.toFile().deleteOnExit();
            try (OutputStream out = Files.newOutputStream(local)) {
                in.transferTo(out);
            }
            return local;
        } catch (IOException e) {
            throw new RunException(
                    FailureKind.RESOURCE, "Cannot download %s: %s".formatted(Term.path(uri), e.getMessage()), e);
        }
    }
}
