package org.waggle.executor.score.reward.math;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.score.reward.Judged;

/** Against the labels of GSM8K's authors; see the README beside the sample. */
class WorkedSolutionsTest {
    @Test
    void solutionsOfGsm8kAreJudgedAsTheirAuthorsDo() throws IOException {
        List<String> differing = new ArrayList<>();
        int judged = 0;
        try (InputStream in = WorkedSolutionsTest.class.getResourceAsStream("/gsm8k/sample.jsonl");
                MappingIterator<JsonNode> rows =
                        new ObjectMapper().readerFor(JsonNode.class).readValues(Objects.requireNonNull(in))) {
            while (rows.hasNext()) {
                JsonNode row = rows.next();
                String text = row.get("completion").textValue();
                double score = Judged.by(
                        new MathAnswer(UnfinishedReasoning.ZERO),
                        Judged.problem(row.get("answer").textValue()),
                        text);
                judged++;
                if ((score == 1) != row.get("right").booleanValue()) {
                    differing.add(text);
                }
            }
        }
        assertThat(judged).isEqualTo(400);
        assertThat(differing).isEmpty();
    }
}
