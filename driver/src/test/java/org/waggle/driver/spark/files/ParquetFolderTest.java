package org.waggle.driver.spark.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.SparkSessions;

@Tag("slow")
class ParquetFolderTest {
    @Test
    void sparksWriterFollowsTheUsersUmask(@TempDir Path local) throws IOException {
        Configuration hadoop = new Configuration();
        hadoop.set("waggle.umask", "077");
        Path table = local.resolve("table");

        try (SparkSession spark = SparkSessions.sql("test", "local[1]", Map.of())) {
            new ParquetFolder(new Storage(hadoop), new org.apache.hadoop.fs.Path(table.toUri()))
                    .write(spark.range(5).toDF().write());

            assertThat(spark.read().parquet(table.toString()).count()).isEqualTo(5);
        }
        try (Stream<Path> files = Files.walk(table)) {
            assertThat(files.toList())
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo(Files.isDirectory(file) ? "rwx------" : "rw-------"));
        }
    }
}
