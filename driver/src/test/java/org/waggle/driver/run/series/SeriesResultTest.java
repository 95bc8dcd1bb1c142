package org.waggle.driver.run.series;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.storage.Storage;

class SeriesResultTest {
    @Test
    void anOutcomeOfAnEarlierReleaseIsRead(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("outcome.json"), """
                {"verdict": "better", "run": 1, "step": 7, "metric": "held-out/pass@1", "score": 0.5, "baseline": 0.5,
                 "text": "better", "skipped": {"late_rows": 3}}
                """);
        Storage storage = new Storage(new Configuration());

        SeriesResult outcome =
                SeriesResult.read(storage, storage.qualified(file.toString())).orElseThrow();

        assertThat(outcome.verdict()).isEqualTo(SeriesStatus.BETTER);
        assertThat(outcome.tie()).isTrue();
        assertThat(outcome.changes()).isEmpty();
        assertThat(outcome.warnings()).isEmpty();
    }
}
