package org.waggle.driver.report.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.OutputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.Tracker;
import org.waggle.common.spi.TrackerFiles;
import org.waggle.common.spi.TrackingSession;

class TrackerQueueTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final TrackedSample SAMPLE = new TrackedSample("1+1=", "2", "2", 1, new TreeMap<>());

    private final Queue<String> told = new ConcurrentLinkedQueue<>();
    private final Notebook notebook = new Notebook();
    private final TrackerQueue queue = new TrackerQueue(
            notebook,
            new TrackedRun("bees", "bees", 0, new TreeMap<>(), new NoFiles()),
            step -> step == 2 ? List.of(SAMPLE) : List.of(),
            told::add);

    /** Writes down what it gets, after failures that are planned: one a call. */
    private static final class Notebook implements Tracker {
        private final Queue<String> notes = new ConcurrentLinkedQueue<>();
        private final Deque<RuntimeException> failures = new ConcurrentLinkedDeque<>();

        @Override
        public String title() {
            return "a notebook";
        }

        private void note(String text) {
            RuntimeException failure = failures.poll();
            if (failure != null) {
                throw failure;
            }
            notes.add(text);
        }

        @Override
        public TrackingSession open(TrackedRun run) {
            note("open after " + run.given());
            return new TrackingSession() {
                @Override
                public void steps(List<TrackedStep> steps) {
                    note("steps " + steps.stream().map(TrackedStep::number).toList());
                }

                @Override
                public void samples(int step, List<TrackedSample> samples) {
                    note("samples of " + step);
                }

                @Override
                public void model(TrackedModel model) {
                    note("model");
                }

                @Override
                public void end(RunEnd end) {
                    note("end " + end);
                }

                @Override
                public void close() {
                    notes.add("close");
                }
            };
        }
    }

    private record NoFiles() implements TrackerFiles {
        @Override
        public Optional<String> read(String path) {
            return Optional.empty();
        }

        @Override
        public void write(String path, String text) {}

        @Override
        public OutputStream create(String path) {
            return OutputStream.nullOutputStream();
        }
    }

    private void give(TrackerEvent... parcels) {
        // At once, so that what goes together is waiting together.
        synchronized (queue) {
            new ArrayDeque<>(List.of(parcels)).forEach(queue::add);
        }
    }

    private static TrackerEvent step(int number) {
        return new TrackerEvent.Metrics(new TrackedStep(number, Instant.EPOCH, Map.of("loss", 1.0)));
    }

    private String ended() throws InterruptedException {
        assertThat(queue.isOverWithin(LONG)).isTrue();
        return queue.stopAndReport();
    }

    @Test
    void aTrackerGetsEverythingInOrderAndStepsTogether() throws InterruptedException {
        give(
                new TrackerEvent.Start(0),
                step(1),
                step(2),
                new TrackerEvent.Samples(2),
                step(3),
                new TrackerEvent.Samples(3),
                new TrackerEvent.Model(new TrackedModel(3, List.of(), Map.of())),
                new TrackerEvent.End(RunEnd.FINISHED));

        assertThat(ended()).isEmpty();
        assertThat(notebook.notes)
                .containsExactly(
                        "open after 0", "steps [1, 2]", "samples of 2", "steps [3]", "model", "end FINISHED", "close");
        assertThat(told).isEmpty();
    }

    @Test
    @Tag("slow")
    void whatFailsComesAgainToANewSessionAndIsToldOnce() throws InterruptedException {
        notebook.failures.add(new IllegalStateException("no ink"));
        notebook.failures.add(new IllegalStateException("no paper"));

        give(new TrackerEvent.Start(20), step(20), step(21), new TrackerEvent.End(RunEnd.STOPPED));
        queue.endWithin(LONG);

        assertThat(ended()).isEmpty();
        assertThat(notebook.notes).containsExactly("open after 20", "steps [20, 21]", "end STOPPED", "close");
        assertThat(told)
                .containsExactly("a notebook is temporarily unavailable: java.lang.IllegalStateException: no paper"
                        + " (training continues; will retry)");
    }

    @Test
    void afterAFallBackStepsComeAgain() throws InterruptedException {
        give(
                new TrackerEvent.Start(0),
                step(1),
                step(2),
                new TrackerEvent.Start(1),
                step(2),
                new TrackerEvent.End(RunEnd.FAILED));

        assertThat(ended()).isEmpty();
        assertThat(notebook.notes)
                .containsExactly(
                        "open after 0", "steps [1, 2]", "close", "open after 1", "steps [2]", "end FAILED", "close");
    }

    @Test
    void whatIsRefusedIsLeftOut() throws InterruptedException {
        give(new TrackerEvent.Start(0));
        while (notebook.notes.isEmpty()) {
            Thread.onSpinWait();
        }
        notebook.failures.add(RunException.input("it is too long"));
        give(step(1), new TrackerEvent.Samples(2), new TrackerEvent.End(RunEnd.FINISHED));

        assertThat(ended()).isEmpty();
        assertThat(notebook.notes).containsExactly("open after 0", "samples of 2", "end FINISHED", "close");
        assertThat(told).containsExactly("a notebook: it is too long (training continues, this event is skipped)");
    }

    @Test
    void aTrackerThatRefusesTheRunIsLeftAlone() throws InterruptedException {
        notebook.failures.add(RunException.input("it is full"));
        give(new TrackerEvent.Start(0), step(1), new TrackerEvent.End(RunEnd.FINISHED));

        assertThat(ended()).isEmpty();
        assertThat(notebook.notes).isEmpty();
        assertThat(told).containsExactly("a notebook: it is full (training continues, this tracker is disabled)");
    }

    @Test
    @Tag("slow")
    void whatNeverArrivesIsSaid() throws InterruptedException {
        for (int i = 0; i < 99; i++) {
            notebook.failures.add(new IllegalStateException("no ink"));
        }
        give(
                new TrackerEvent.Start(0),
                step(12),
                step(40),
                new TrackerEvent.Samples(40),
                new TrackerEvent.End(RunEnd.FINISHED));
        queue.endWithin(Duration.ofSeconds(2));

        assertThat(ended()).isEqualTo("a notebook did not receive steps 12 to 40, samples, the final status");
        assertThat(told).hasSize(1);
    }
}
