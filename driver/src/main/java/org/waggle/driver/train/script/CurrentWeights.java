package org.waggle.driver.train.script;

import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.RunException;
import org.waggle.executor.call.guard.Background;

/** The policy's weights after the latest step. They are written only if the script asks for them. */
public final class CurrentWeights {
    private @Nullable Offer offer;
    private boolean wasAsked;

    private record Offer(FutureTask<String> folder, Thread writer) {}

    CurrentWeights() {}

    /**
     * Replaces the weights on offer. Must be called on the training thread.
     *
     * @param write writes the model, and returns its folder
     */
    public synchronized void offer(Supplier<String> write) {
        FutureTask<String> folder = new FutureTask<>(write::get);
        // Created here, the thread inherits the training thread's job tags and scheduler pool.
        offer = new Offer(folder, new Thread(folder, "waggle-weights"));
    }

    /**
     * Prepares for an update that overwrites the weights while rewards are being called. They are written now if the
     * script has ever asked for them, and are otherwise withdrawn.
     */
    public synchronized void beforeOverlappedUpdate() {
        if (wasAsked) {
            folder();
        } else {
            offer = null;
        }
    }

    /** Runs a cleanup if any weights were written. */
    public synchronized void ifWritten(Runnable cleanup) {
        if (wasAsked) {
            cleanup.run();
        }
    }

    /**
     * Writes the model, at most once for each offer, and returns its folder.
     *
     * @throws RunException if an update is overwriting the weights
     */
    public synchronized String folder() {
        Offer current = offer;
        if (current == null) {
            throw RunException.input(
                    "Cannot use the model in this reward: an update is under way (use it from the first step on, or set"
                            + " rollouts.staleness to 0)");
        }
        wasAsked = true;
        if (current.writer().getState() == Thread.State.NEW) {
            current.writer().start();
        }
        return Background.await(current.folder());
    }
}
