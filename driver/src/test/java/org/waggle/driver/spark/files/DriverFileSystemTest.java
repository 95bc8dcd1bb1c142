package org.waggle.driver.spark.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.SparkSessions;

@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class DriverFileSystemTest {
    private final JavaSparkContext spark = SparkSessions.open("test", "local[1]", Map.of("spark.ui.enabled", "false"));
    private final FileEndpoint endpoint = FileEndpoint.of(spark.env());
    private final DriverFileSystem files = new DriverFileSystem(FileEndpoint.connect(spark.env()));

    @BeforeAll
    void configure() {
        files.setConf(new Configuration());
    }

    @AfterAll
    void stop() {
        spark.close();
    }

    @Test
    void aFileOfSeveralMessagesIsWrittenAndReadFromAnyPosition(@TempDir java.nio.file.Path folder) throws IOException {
        byte[] bytes = new byte[1_300_001];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (i % 251);
        }
        Path file = new Path("driver:" + folder + "/a b/file");
        Runnable revoke = endpoint.grantWriting(folder.toString());

        try (OutputStream out = files.create(file)) {
            out.write(bytes[0]);
            out.write(bytes, 1, bytes.length - 1);
        }

        assertThat(Files.readAllBytes(folder.resolve("a b/file"))).isEqualTo(bytes);
        try (FSDataInputStream in = files.open(file)) {
            assertThat(in.readAllBytes()).isEqualTo(bytes);
            in.seek(7);
            assertThat(in.readNBytes(600_000)).isEqualTo(Arrays.copyOfRange(bytes, 7, 600_007));
        }
        revoke.run();
        assertThatThrownBy(() -> files.create(file)).hasMessageContaining("grants no create");
    }

    @Test
    void readingGrantsNeitherWritingNorNeighbours(@TempDir java.nio.file.Path folder) throws IOException {
        String data = Files.writeString(folder.resolve("data"), "rows").toString();
        Files.writeString(folder.resolve("data2"), "other");
        FileService service = FileEndpoint.connect(spark.env());

        endpoint.grantReading(data);

        assertThat(service.read(data, 1, 9)).asString().isEqualTo("ows");
        assertThatThrownBy(() -> service.delete(data, false)).hasMessageContaining("grants no delete");
        assertThatThrownBy(() -> service.read(data + "2", 0, 9)).hasMessageContaining("grants no read");
        assertThatThrownBy(() -> service.list(data + "/..")).hasMessageContaining("grants no list");
    }

    @Test
    void aSnapshotThatLosesAPartIsRefused(@TempDir java.nio.file.Path folder) {
        Storage storage = new Storage(spark.hadoopConfiguration());
        CountedParquet table = new CountedParquet(storage, storage.qualified(folder + "/table"));
        table.write(SparkSession.builder().getOrCreate().range(0, 100, 1, 2).toDF());
        table.requireIntact();

        storage.list(table.folder()).stream()
                .filter(file -> file.getPath().getName().startsWith("part-00000"))
                .forEach(file -> storage.delete(file.getPath()));

        assertThatThrownBy(table::requireIntact).hasMessageContaining("it has 50 rows, but 100 were written");
    }
}
