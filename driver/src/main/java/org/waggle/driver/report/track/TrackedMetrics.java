package org.waggle.driver.report.track;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import org.waggle.driver.observe.paired.RowChanges;

/**
 * The metrics that trackers get. Those of a field are named after a key of the ground truth, which may be data, such as
 * a patient's name. So they are sent only if the label's type declares the key.
 *
 * @param labelType the task's label type in Spark's DDL; empty if it has none
 */
record TrackedMetrics(String labelType) {
    /** Returns the numbers that may be sent, in their order. */
    Map<String, Double> of(Map<String, Double> numbers) {
        // The path "answer" stands for the whole ground truth.
        List<String> declared = List.of(("answer " + labelType).split("[\\s<>:,`]+"));
        Map<String, Double> sent = new LinkedHashMap<>(numbers);
        sent.keySet().removeIf(name -> {
            Matcher field = RowChanges.FIELD.matcher(name);
            return field.find() && !declared.containsAll(List.of(field.group(1).split("\\.")));
        });
        return sent;
    }
}
