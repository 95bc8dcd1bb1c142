package org.waggle.driver.run.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;

class ReportsTest {
    @Test
    void theUnnamedHintsOfAnEarlierReleaseAreShownWithTheirStep(@TempDir Path root) throws IOException {
        Storage storage = new Storage(new Configuration());
        Files.writeString(root.resolve("recipe.yaml"), "name: my-run\n");
        Files.writeString(root.resolve("warnings.jsonl"), "{\"name\": \"flat\", \"message\": \"new\", \"step\": 9}\n");
        List<MetricsLine> lines = List.of(line(7, "loss is <0>"), line(8, "loss is <0>"), line(9, "new"));

        assertThat(Reports.page(storage, new RunFolder(storage.qualified(root.toString())), lines))
                .contains("""
                        <ul class="warnings">
                        <li><code>flat</code> step 9: new</li>
                        <li>step 7: loss is &lt;0&gt;</li>
                        <li>step 8: loss is &lt;0&gt;</li>
                        </ul>""");
    }

    private static MetricsLine line(int step, String hint) {
        return new MetricsLine(step, "grpo", "policy", step, Map.of("loss", 0.0), List.of(hint));
    }
}
