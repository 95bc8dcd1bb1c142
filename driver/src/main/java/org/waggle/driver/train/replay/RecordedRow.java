package org.waggle.driver.train.replay;

import com.google.common.primitives.Booleans;
import com.google.common.primitives.Floats;
import com.google.common.primitives.Ints;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Scores;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;

/** Converts a row of the rollouts table to a group with that one completion. */
record RecordedRow(Row row) {
    /** Returns the row as a group with the given id. */
    ScoredGroup group(GroupId id) {
        Group group = new Group(
                id,
                new Problem(text("problem_id"), text("prompt"), new Chat(text("chat")), text("answer"), Map.of()),
                integers(row, "prompt_tokens"),
                row.getLong(row.fieldIndex("policy_version")),
                settings(),
                List.of(completion()));
        Map<String, Scores> channels = new TreeMap<>();
        row.<String, Double>getJavaMap(row.fieldIndex("rewards"))
                .forEach((name, score) -> channels.put(name, Scores.of(score)));
        return new ScoredGroup(group, channels, new double[] {number("reward")});
    }

    private Completion completion() {
        return new Completion(
                integer("sample"),
                integers(row, "completion_tokens"),
                text("completion"),
                new TokenTrace(floats("logp_sampled"), floats("logp_policy"), floats("entropy"), flags("trained")),
                StopReason.valueOf(text("stop_reason").toUpperCase(Locale.ROOT)),
                new Origin(integer("parent"), integer("branch"), integer("round")),
                row.getJavaMap(row.fieldIndex("extra")));
    }

    private SamplingSettings settings() {
        return new SamplingSettings(
                number("temperature"),
                integer("top_k"),
                number("top_p"),
                number("min_p"),
                integer("min_tokens"),
                integer("max_tokens"),
                row.getList(row.fieldIndex("stop")));
    }

    private String text(String column) {
        return row.getString(row.fieldIndex(column));
    }

    private int integer(String column) {
        return row.getInt(row.fieldIndex(column));
    }

    private double number(String column) {
        return row.getDouble(row.fieldIndex(column));
    }

    static int[] integers(Row row, String column) {
        return Ints.toArray(row.<Integer>getList(row.fieldIndex(column)));
    }

    private float[] floats(String column) {
        return Floats.toArray(row.<Float>getList(row.fieldIndex(column)));
    }

    private boolean[] flags(String column) {
        return Booleans.toArray(row.getList(row.fieldIndex(column)));
    }
}
