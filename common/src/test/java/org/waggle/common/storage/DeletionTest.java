package org.waggle.common.storage;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.RawLocalFileSystem;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeletionTest {
    @TempDir
    private java.nio.file.Path folder;

    /** A disk whose folders may not be changed. Permissions would not stop a test that runs as root. */
    static final class Stuck extends RawLocalFileSystem {
        @Override
        public URI getUri() {
            return URI.create("stuck:///");
        }

        @Override
        public boolean delete(Path path, boolean recursive) {
            return false;
        }
    }

    private void delete(String name) {
        Configuration settings = new Configuration(false);
        settings.setClass("fs.stuck.impl", Stuck.class, FileSystem.class);
        new Storage(settings).delete(new Path("stuck://" + folder.resolve(name)));
    }

    private void create(String name) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        Files.createFile(folder.resolve(name));
    }

    @Test
    void aFileThatStaysIsAnError() throws IOException {
        create("rollouts/step=5/part-0.parquet");

        assertThatThrownBy(() -> delete("rollouts")).hasMessageContainingAll("rollouts", "it cannot be deleted");
        assertThatThrownBy(() -> delete("rollouts/step=5/part-0.parquet")).hasMessageContaining("cannot be deleted");
    }

    @Test
    void whatNfsKeepsOfAnOpenFileAndAMissingPathAreNoErrors() throws IOException {
        create("step-000001/policy/.nfs000000000012");

        assertThatCode(() -> delete("step-000001")).doesNotThrowAnyException();
        assertThatCode(() -> delete("missing")).doesNotThrowAnyException();
    }
}
