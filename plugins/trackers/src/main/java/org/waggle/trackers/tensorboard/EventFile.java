package org.waggle.trackers.tensorboard;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.TrackerFiles;
import org.waggle.common.spi.TrackingSession;

/**
 * Writes TensorBoard's event files, {@code tensorboard/events.out.tfevents.TIME.waggle}. When a run resumes, the new
 * file continues the older files, and invalidates their events at or after its own first step.
 */
final class EventFile implements TrackingSession {
    /** A longer file is continued in a new one, because an object store rewrites it at every step. */
    private static final int FULL_BYTES = 256 << 10;

    private final int given;
    private final TrackerFiles files;
    private Instant begun;
    private OutputStream out;
    private long bytes;

    EventFile(TrackedRun run) {
        given = run.given();
        files = run.files();
        Instant now = Instant.now();
        begun = now;
        out = files.create(name(now));
        List<Message> first = new ArrayList<>(List.of(Events.version(now), Events.restart(now, given + 1)));
        if (given == 0) {
            first.add(Events.table(
                    now,
                    0,
                    "recipe",
                    run.parameters().entrySet().stream()
                            .map(key -> List.of(key.getKey(), verbatim(key.getValue())))
                            .toList()));
        }
        write(first);
    }

    /** TensorBoard recognizes event files by "tfevents" in the name, and reads them in name order. */
    private static String name(Instant time) {
        return "tensorboard/events.out.tfevents.%d.%09d.waggle".formatted(time.getEpochSecond(), time.getNano());
    }

    @Override
    public void steps(List<TrackedStep> steps) {
        // Earlier steps are already in previous event files.
        write(steps.stream()
                .filter(step -> step.number() > given)
                .map(step -> Events.numbers(step.ended(), step.number(), step.numbers()))
                .toList());
    }

    @Override
    public void samples(int step, List<TrackedSample> samples) {
        if (step > given) {
            List<List<String>> rows = new ArrayList<>();
            rows.add(List.of("**prompt**", "**completion**", "**answer**", "**reward**"));
            samples.forEach(sample -> rows.add(List.of(
                    verbatim(sample.prompt()),
                    verbatim(sample.completion()),
                    verbatim(sample.answer()),
                    reward(sample))));
            write(List.of(Events.table(Instant.now(), step, "samples", rows)));
        }
    }

    private static String reward(TrackedSample sample) {
        return sample.rewards().size() < 2
                ? "" + sample.reward()
                : "%s (%s)".formatted(sample.reward(), sample.channels());
    }

    /** Indents text as a code block, so that model output is not rendered as Markdown. */
    private static String verbatim(String text) {
        return text.isEmpty() ? "" : text.lines().map(line -> "    " + line).collect(Collectors.joining("\n"));
    }

    private void write(List<Message> events) {
        try {
            for (Message event : events) {
                if (bytes >= FULL_BYTES) {
                    beginNextFile();
                }
                write(event);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(Message event) throws IOException {
        byte[] record = event.toBytes();
        new TfRecords(out).write(record);
        bytes += record.length;
    }

    /** The new file has no restart event, so it invalidates nothing. */
    private void beginNextFile() throws IOException {
        out.flush();
        out.close();
        begun = begun.plusNanos(1);
        out = files.create(name(begun));
        bytes = 0;
        write(Events.version(begun));
    }

    @Override
    public void close() {
        try {
            out.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
