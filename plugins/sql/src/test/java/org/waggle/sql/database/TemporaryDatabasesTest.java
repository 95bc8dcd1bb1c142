package org.waggle.sql.database;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TemporaryDatabasesTest {
    private Instant now = Instant.EPOCH;

    @Test
    void onlyIdleFilesMakeWayForANewOne(@TempDir Path folder) throws IOException {
        TemporaryDatabases databases = new TemporaryDatabases(() -> now);
        Path idle = Files.createFile(folder.resolve("idle"));
        Path busy = Files.createFile(folder.resolve("busy"));
        Path other = folder.resolve("other");
        databases.file("idle", () -> idle);
        databases.file("busy", () -> busy);
        now = now.plus(Duration.ofHours(2));

        assertThat(databases.file("busy", () -> other)).isEqualTo(busy);
        databases.file("new", () -> other);

        assertThat(folder.toFile().list()).containsExactly("busy");
        assertThat(databases.file("idle", () -> other)).isEqualTo(other);
    }
}
