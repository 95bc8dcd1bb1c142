package org.waggle.driver.spark;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class SecretSettingsTest {
    @TempDir
    private Path events;

    @Test
    void aSessionThatItsUserHasStartedLogsEveryJobButNoVariable() throws IOException {
        try (SparkSession spark = SparkSession.builder()
                .master("local[1]")
                .config("spark.ui.enabled", false)
                .config("spark.eventLog.enabled", true)
                .config("spark.eventLog.compress", false)
                .config("spark.eventLog.rolling.enabled", false)
                .config("spark.eventLog.dir", events.toString())
                .getOrCreate()) {
            spark.conf().set("spark.waggle.env.JUDGE", "planted");
            spark.conf().set("fs.azure.account.key.team", "planted");

            SparkSessions.within(spark, () -> spark.range(1).collectAsList());
            spark.range(2).collectAsList();
        }

        try (Stream<Path> files = Files.list(events)) {
            List<String> log =
                    Files.readAllLines(files.filter(file -> !file.toString().endsWith(".crc"))
                            .findFirst()
                            .orElseThrow());
            assertThat(log).noneMatch(line -> line.contains("planted"));
            assertThat(log)
                    .filteredOn(line -> line.contains("SparkListenerJobStart"))
                    .hasSize(2)
                    .allMatch(line -> line.contains("JUDGE"));
        }
    }
}
