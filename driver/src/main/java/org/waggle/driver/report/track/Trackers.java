package org.waggle.driver.report.track;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.util.ShutdownHookManager;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.RunEnd;
import org.waggle.common.spi.TrackedModel;
import org.waggle.common.spi.TrackedRun;
import org.waggle.common.spi.TrackedSample;
import org.waggle.common.spi.TrackedStep;
import org.waggle.common.spi.Tracker;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.store.RolloutReader;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.driver.train.store.StoredSample;

/** A run's experiment trackers. Each receives events on its own thread; only {@link #end} waits for them. */
public final class Trackers {
    /** Number of samples logged for a step. */
    private static final int SAMPLES = 8;

    /**
     * The approximate number of steps per phase at which sample completions are logged, including the phase's first and
     * last step.
     */
    private static final int TIMES = 10;

    /** Shutdown hook priority, high enough to run before Spark stops and Hadoop closes its file systems. */
    private static final int FIRST = 100;

    private static final Duration MOMENT = Duration.ofSeconds(2);
    private static final Duration LAST_TRIES = Duration.ofSeconds(5);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long MIN_BYTES_PER_SECOND = 1_000_000;

    private final FinalModel finalModel;
    private final boolean isModelRequested;
    private final Queue<String> drainMessages = new ConcurrentLinkedQueue<>();

    private final List<TrackerQueue> queues;
    private final TrackedMetrics metrics;
    private final AtomicBoolean isEnded = new AtomicBoolean();
    private final Runnable hook = this::endNow;
    private IntPredicate sampled = number -> false;
    private long modelBytes;

    /** Starts the recipe's trackers for the run in a folder. */
    public Trackers(Recipe recipe, RunFolder folder, Storage storage) {
        finalModel = new FinalModel(storage, recipe.engine().precision());
        isModelRequested = recipe.trackers().stream().anyMatch(Tracker::wantsModel);

        if (recipe.trackers().isEmpty()) {
            queues = List.of();
            metrics = new TrackedMetrics("");
            return;
        }
        SortedMap<String, String> parameters =
                TrackedParameters.of(folder.recipe().toString(), folder.readRecipe(storage));
        metrics = new TrackedMetrics(parameters.getOrDefault("task.label-type", ""));
        TrackedRun run =
                new TrackedRun(recipe.name(), folder.name(), 0, parameters, new FolderFiles(storage, folder.root()));
        RolloutReader reader = new RolloutReader(new RolloutTable(storage, folder.rollouts()));
        queues = recipe.trackers().stream()
                .map(tracker -> new TrackerQueue(
                        tracker,
                        run,
                        step -> reader.samples(step, SAMPLES).stream()
                                .map(Trackers::sample)
                                .toList(),
                        drainMessages::add))
                .toList();
        ShutdownHookManager.get().addShutdownHook(hook, FIRST);
    }

    private static TrackedSample sample(StoredSample row) {
        return new TrackedSample(row.prompt(), row.completion(), row.answer(), row.reward(), row.rewards());
    }

    /**
     * Reports that the run starts, or resumes from a checkpoint.
     *
     * @param finished the last step that will not be repeated, or 0
     * @param lines the metrics up to that step, resent because a tracker may have missed some
     */
    public void begin(Schedule schedule, int finished, List<MetricsLine> lines) {
        sampled = number -> number <= schedule.size() && isSampled(schedule.at(number));
        if (queues.isEmpty()) {
            return;
        }
        add(new TrackerEvent.Start(finished));
        // End times are not stored, so estimate them from the step durations.
        Instant ended = Instant.now();
        Deque<TrackedStep> steps = new ArrayDeque<>();
        for (int i = lines.size() - 1; i >= 0; i--) {
            MetricsLine line = lines.get(i);
            steps.addFirst(new TrackedStep(line.step(), ended, metrics.of(line.numbers())));
            ended = ended.minusMillis((long) (1e3 * line.number("time/step").orElse(0)));
        }
        steps.forEach(this::show);
    }

    /** Logs a finished step. */
    public void show(MetricsLine line) {
        show(new TrackedStep(line.step(), Instant.now(), metrics.of(line.numbers())));
    }

    /** Queues a step's metrics and, for some steps, a few completions. */
    private void show(TrackedStep step) {
        add(new TrackerEvent.Metrics(step));
        if (sampled.test(step.number())) {
            add(new TrackerEvent.Samples(step.number()));
        }
    }

    private static boolean isSampled(Step step) {
        int steps = step.phase().steps();
        boolean isDue = (steps - step.inPhase()) % Math.max(1, steps / TIMES) == 0;
        return step.phase().sampling().isPresent() && (step.inPhase() == 1 || isDue);
    }

    /** Returns and clears the pending warnings. */
    public List<Warning> drainWarnings() {
        List<Warning> news = new ArrayList<>();
        for (String next = drainMessages.poll(); next != null; next = drainMessages.poll()) {
            news.add(WarningKind.TRACKER_FAILURE.of(next));
        }
        return news;
    }

    /**
     * Sends the final model to the trackers that ask for it.
     *
     * @param step the step of its checkpoint
     * @param folders the model folders of all nodes
     */
    public void model(int step, List<Path> folders) {
        if (!isModelRequested) {
            return;
        }
        try {
            TrackedModel model = finalModel.of(step, folders);
            modelBytes = model.bytes();
            add(new TrackerEvent.Model(model));
        } catch (RunException e) {
            // This failure must not fail a finished run.
            drainMessages.add("cannot log the model to trackers: " + e.getMessage());
        }
    }

    /**
     * Reports the run's final status and waits for the trackers to flush. A finished run waits up to a minute plus time
     * to upload the model; other runs, and retries of failing trackers, get a few seconds. Later calls do nothing.
     *
     * @param again the command that sends any undelivered events
     * @param log receives messages for the user
     */
    public void end(RunEnd how, String again, Log log) {
        if (queues.isEmpty() || !isEnded.compareAndSet(false, true)) {
            return;
        }
        last(how);
        if (!over(MOMENT)) {
            log.accept("waiting for trackers to flush");
            over(how == RunEnd.FINISHED ? PATIENCE.plusSeconds(modelBytes / MIN_BYTES_PER_SECOND) : LAST_TRIES);
        }
        queues.stream()
                .map(TrackerQueue::stopAndReport)
                .filter(unsent -> !unsent.isEmpty())
                .forEach(unsent -> drainMessages.add("%s (send it with: %s)".formatted(unsent, again)));
        drainWarnings().forEach(log::warn);
        if (!ShutdownHookManager.get().isShutdownInProgress()) {
            ShutdownHookManager.get().removeShutdownHook(hook);
        }
    }

    /** Reports the run as stopped on Ctrl-C, when the training thread will not get to do so. */
    private void endNow() {
        if (isEnded.compareAndSet(false, true)) {
            last(RunEnd.STOPPED);
            over(MOMENT);
        }
    }

    private void last(RunEnd how) {
        add(new TrackerEvent.End(how));
        queues.forEach(queue -> queue.endWithin(LAST_TRIES));
    }

    private boolean over(Duration patience) {
        Instant end = Instant.now().plus(patience);
        boolean isOver = true;
        try {
            for (TrackerQueue queue : queues) {
                isOver &= queue.isOverWithin(Duration.between(Instant.now(), end));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return isOver;
    }

    private void add(TrackerEvent event) {
        queues.forEach(queue -> queue.add(event));
    }
}
