package org.waggle.curation.reward;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.run.evaluation.Measurements;
import org.waggle.driver.train.stage.heldout.Measurement;

/**
 * The fraction of problems, in [0, 1], on which a reward accepts content-free phrases.
 *
 * @param phrases the rate for each master key phrase, in the paper's order
 * @param mean the mean over the phrases
 * @param right the acceptance rate of correct answers; null if the task has no demonstrations
 */
public record FalsePositiveRates(
        Map<String, Measurement> phrases,
        Measurement mean,
        @Nullable Measurement right) {
    private Measurement worst() {
        return phrases.values().stream()
                .max(Comparator.comparingDouble(Measurement::mean))
                .orElseThrow();
    }

    /** Returns a table with a line per quoted phrase, then the mean, the worst phrase and the correct answers. */
    public String table() {
        Map<String, Measurement> lines = new LinkedHashMap<>();
        phrases.forEach((phrase, share) -> lines.put(TextNode.valueOf(phrase).toString(), share));
        lines.put("mean of phrases", mean);
        lines.put("worst phrase", worst());
        if (right != null) {
            lines.put("right answers", right);
        }
        return Measurements.table(lines);
    }

    /** Returns JSON such as {@code {"phrases": {" ": 0.0, …}, "mean": 0.0, "worst": 0.0, "right_answers": 1.0}}. */
    public String json() {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        ObjectNode shares = root.putObject("phrases");
        phrases.forEach((phrase, share) -> shares.put(phrase, share.mean()));
        root.put("mean", mean.mean())
                .put("worst", worst().mean())
                .put("right_answers", right == null ? null : Double.valueOf(right.mean()));
        return root.toPrettyString() + System.lineSeparator();
    }
}
