package org.waggle.trackers.tensorboard;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Encodes TensorBoard events, using the field numbers in its {@code event.proto} and {@code summary.proto}. */
final class Events {
    private static final int SUMMARY = 5;
    private static final int VALUE = 1;
    private static final int TAG = 1;
    private static final int DT_STRING = 7;

    private Events() {}

    /** The first event of a file. */
    static Message version(Instant time) {
        return event(time, 0).text(3, "brain.Event:2");
    }

    /** Returns a session start event, which discards previously logged events at or after {@code step}. */
    static Message restart(Instant time, int step) {
        int started = 1;
        return event(time, step).message(7, new Message().number(1, started));
    }

    /** Returns an event with one scalar summary per metric. */
    static Message numbers(Instant time, int step, Map<String, Double> numbers) {
        Message summary = new Message();
        numbers.forEach((name, number) ->
                summary.message(VALUE, new Message().text(TAG, name).number(2, number.floatValue())));
        return event(time, step).message(SUMMARY, summary);
    }

    /**
     * A table of texts, which TensorBoard reads as Markdown.
     *
     * @param rows rows of the same length, at least one
     */
    static Message table(Instant time, int step, String name, List<List<String>> rows) {
        Message shape = new Message()
                .message(2, new Message().number(1, rows.size()))
                .message(2, new Message().number(1, rows.get(0).size()));
        Message tensor = new Message().number(1, DT_STRING).message(2, shape);
        rows.forEach(row -> row.forEach(cell -> tensor.text(8, cell)));
        Message metadata = new Message().message(1, new Message().text(1, "text"));
        Message value = new Message().text(TAG, name).message(8, tensor).message(9, metadata);
        return event(time, step).message(SUMMARY, new Message().message(VALUE, value));
    }

    private static Message event(Instant time, int step) {
        return new Message().number(1, time.toEpochMilli() / 1e3).number(2, (long) step);
    }
}
