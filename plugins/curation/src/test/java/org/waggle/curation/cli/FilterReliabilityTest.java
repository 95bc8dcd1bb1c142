package org.waggle.curation.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.driver.cli.Said;

class FilterReliabilityTest {
    @Test
    void aFilterThatSkipsAnUnreliableMiddleHasAHigherRSquared(@TempDir Path folder) throws IOException {
        // Scores 0, 1, 2 are correct in 0, 1, 1 of the cases. With equal weights R² is 3/4; with the weights 1/4, 1/4
        // and 1/2 it is (5/16)² / (11/16 × 3/16). Two points lie on a line.
        Path file = Files.writeString(
                folder.resolve("scores.jsonl"), "{\"scores\": [0, 1, 2], \"right\": [1, 2]}\n".repeat(2));

        Said said = Said.to("", "evaluate", "--ranked", file.toString(), "--filters", "--json");

        assertThat(said.code()).as(said.err()).isZero();
        JsonNode measured = new ObjectMapper().readTree(said.out());
        assertThat(measured.path("r2/all").doubleValue()).isEqualTo(0.75, within(1e-12));
        assertThat(measured.path("r2/best-and-random").doubleValue()).isEqualTo(25.0 / 33, within(1e-12));
        assertThat(measured.path("r2/best-and-worst").doubleValue()).isEqualTo(1, within(1e-12));
        assertThat(Said.to("", "evaluate", "--filters").err()).contains("Missing value: --ranked");
    }
}
