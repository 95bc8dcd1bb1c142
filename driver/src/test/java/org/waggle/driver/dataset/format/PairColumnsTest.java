package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.driver.dataset.schema.BadRow;

class PairColumnsTest {
    @ParameterizedTest
    @CsvSource({"0.25, 0.75", "0.75, 0.75"})
    void aFlippedPairsSoftLabelPrefersTheNewSide(double before, double after) throws BadRow {
        ObjectNode row = JsonNodeFactory.instance
                .objectNode()
                .put("chosen", "a")
                .put("rejected", "b")
                .put("p", before);

        new PairColumns(Map.of("chosen", "chosen", "rejected", "rejected", "chosen_probability", "p")).flip(row);

        assertThat(row.get("chosen").asText()).isEqualTo("b");
        assertThat(row.get("p").asDouble()).isEqualTo(after);
    }
}
