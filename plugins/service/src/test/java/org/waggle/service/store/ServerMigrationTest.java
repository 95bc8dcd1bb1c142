package org.waggle.service.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkConf;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.Submission;

@Tag("slow")
class ServerMigrationTest {
    private static final String OF_RELEASE_020 = """
            {"state": "queued", "submitted": 5, "message": "", "needs": [], "overrides": [], "restarts": []}""";

    @Test
    void theIdOfARunOfRelease020IsNotGivenAgainAfterItsDeletion(@TempDir File home) {
        SparkConf conf = new SparkConf().set(RunDirectory.HOME, home.toString()).set("spark.ui.enabled", "false");
        try (JavaSparkContext spark = new JavaSparkContext("local[1]", "migration", conf)) {
            RunDirectory directory = new RunDirectory(spark.sc());
            Storage storage = directory.catalog().storage();
            Path run = new Path(directory.catalog().root(), "old");
            Path other = new Path(directory.catalog().root(), "other");
            storage.makeFolder(run);
            storage.makeFolder(other);
            storage.replace(new Path(run, Submission.FILE), OF_RELEASE_020.getBytes(StandardCharsets.UTF_8));

            ServerMigration.migrate(directory, List.of(run, other));
            storage.delete(run);

            assertThat(directory.nextGeneration(run)).isEqualTo(2);
            assertThat(directory.nextGeneration(other)).isEqualTo(1);
        }
    }
}
