package org.waggle.curation.preference;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;

/**
 * How rewards rate a pair as it is labelled. A margin is the chosen minus the rejected score, so a negative one
 * contradicts the label. A value that was not computed is NaN.
 *
 * @param strength margin of the main reward; of an ensemble, the members' mean
 * @param deviation standard deviation of the members' margins
 * @param gold margin of the reward model that was trained on verified labels
 * @param judge margin of the judge
 * @param probability the dataset's own soft label; 1 without one
 * @param verified 1 or -1 if people have checked the label, in which case no reward is called
 */
record Evidence(double strength, double deviation, double gold, double judge, double probability, double verified) {
    static final StructType SCHEMA = StructType.fromDDL(
            "strength DOUBLE, deviation DOUBLE, gold DOUBLE, judge DOUBLE, probability DOUBLE, verified DOUBLE");

    static Evidence of(Row row) {
        return new Evidence(
                row.getDouble(0),
                row.getDouble(1),
                row.getDouble(2),
                row.getDouble(3),
                row.getDouble(4),
                row.getDouble(5));
    }

    /** Returns the margins that were computed, by name. */
    SortedMap<String, Double> margins() {
        SortedMap<String, Double> margins =
                new TreeMap<>(Map.of("strength", strength, "deviation", deviation, "gold", gold, "judge", judge));
        margins.values().removeIf(value -> value.isNaN());
        return margins;
    }

    Row row() {
        return RowFactory.create(strength, deviation, gold, judge, probability, verified);
    }
}
