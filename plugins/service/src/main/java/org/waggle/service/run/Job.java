package org.waggle.service.run;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.observe.progress.ProgressDisplay.Surface;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.table.StepChannel;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.script.ScriptChannel;

/** A training or an evaluation as its callers see it. {@link JobRunner} does the work. */
public final class Job {
    private final Path folder;
    private final StopSignal stop;
    private final JobOutput output = new JobOutput();
    private final RunConsole console =
            new RunConsole(new PrintStream(output, true, StandardCharsets.UTF_8), Surface.LOG);
    private final CompletableFuture<String> outcome = new CompletableFuture<>();
    private volatile StepChannel steps;
    private volatile long contactNanos = System.nanoTime();
    private @Nullable RunState stoppedAs;
    private boolean isReleased;
    private boolean isPreempted;

    Job(Path folder, StopSignal stop, List<String> channels) {
        this.folder = folder;
        this.stop = stop;
        this.steps = new StepChannel(new ScriptChannel(channels));
    }

    /** Returns the run's folder. */
    public Path folder() {
        return folder;
    }

    /** Returns what the console has printed. It is closed when the job has ended. */
    public JobOutput output() {
        return output;
    }

    /** Returns the run's console. */
    public RunConsole console() {
        return console;
    }

    /** Returns the channels to the script. */
    public StepChannel steps() {
        return steps;
    }

    /**
     * Waits for the end, and returns a training's closing summary, or an evaluation's metrics as JSON. Throws the job's
     * failure.
     */
    public String result() throws Throwable {
        try {
            return outcome.get();
        } catch (ExecutionException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }

    /** Stops the job with a checkpoint, unless it has ended. */
    public void cancel() {
        stopAs(RunState.CANCELLED);
    }

    /** Lets the run continue without waiting for the script after each step. */
    public synchronized void release() {
        isReleased = true;
        steps.close();
        if (outcome.isDone()) {
            // The channels refer to the run's state and session, and a client that was killed never lets go of its job.
            steps = new StepChannel(ScriptChannel.none());
            closeChannels();
        }
    }

    /** Records that the script that started the job is alive. */
    public void noteContact() {
        contactNanos = System.nanoTime();
    }

    /** Stops the job once its script has been silent for this long. */
    synchronized void requireContactEvery(Duration timeout) {
        if (System.nanoTime() - contactNanos > timeout.toNanos()) {
            stopAs(RunState.STOPPED);
        } else if (!isReleased || !outcome.isDone()) {
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> requireContactEvery(timeout));
        }
    }

    private synchronized void stopAs(RunState state) {
        if (stoppedAs == null && !outcome.isDone()) {
            stoppedAs = state;
            stop.request();
        }
        closeChannels();
        release();
    }

    /** Stops the training with a checkpoint, so that another job can have its turn. */
    synchronized void preempt() {
        if (!stop.isRequested()) {
            isPreempted = true;
            stop.request();
        }
    }

    /** Returns whether the job was stopped only to give way to another, and if so, lets it run again. */
    synchronized boolean clearPreemption() {
        boolean givesWay = isPreempted && stoppedAs == null;
        isPreempted = false;
        if (givesWay) {
            stop.withdraw();
        }
        return givesWay;
    }

    /** Waits, unless the job is stopped. */
    void pause(Duration time) {
        stop.check();
        LockSupport.parkNanos(time.toNanos());
        stop.check();
    }

    StopSignal stop() {
        return stop;
    }

    /** Returns the state that a stop on a client's account leads to; empty if there was no such stop. */
    synchronized Optional<RunState> stoppedAs() {
        return Optional.ofNullable(stoppedAs);
    }

    synchronized void succeed(String result) {
        outcome.complete(result);
        end();
    }

    synchronized void fail(Throwable failure) {
        outcome.completeExceptionally(failure);
        end();
    }

    private void end() {
        output.close();
        closeChannels();
        if (isReleased) {
            release();
        }
    }

    private void closeChannels() {
        steps.close();
        steps.script().close();
    }
}
