package org.waggle.executor.score.environment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.executor.call.python.PythonCalls;
import org.waggle.executor.call.python.PythonProcess;
import org.waggle.executor.call.python.WorkerMessages;

/**
 * Sends an environment's requests to one worker. A call that hangs is abandoned while the others continue. If the
 * worker dies or freezes, any call may be the cause, so each is repeated alone.
 *
 * @param start starts the worker's process, again after it has been lost
 * @param isFirst whether it is the first worker of its {@link WorkerPool}
 */
record EpisodeCalls(PythonEnvironment spec, PythonCalls worker, Supplier<PythonProcess> start, boolean isFirst) {
    /** Time limit for loading the environment's code. Imports may take much longer than a call. */
    static final int LOAD_SECONDS = 600;

    /**
     * Time limit for abandoning a hung call. A worker that takes longer counts as frozen, as when native code holds
     * Python's GIL.
     */
    private static final int ABANDON_SECONDS = 5;

    /** The worker died or was killed during a call. */
    private static final class WorkerLost extends RuntimeException {
        private final boolean wasFrozen;

        WorkerLost(String message, boolean wasFrozen) {
            super(message);
            this.wasFrozen = wasFrozen;
        }
    }

    /**
     * Creates a worker request that identifies the environment. Within a worker, environments with equal settings share
     * one pool of instances.
     */
    ObjectNode withEnvironment(String convention) {
        return WorkerMessages.request(convention).put("environment", spec.definition());
    }

    /**
     * Runs requests in the worker. If the worker is lost, they may run again in a new process.
     *
     * @param blocks whether the requests run synchronous code. Unless the environment uses threads, such requests wait
     *     until the worker is free, and only then do their time limits start.
     */
    <R> R run(boolean blocks, Function<PythonProcess, R> requests) {
        boolean isAlone = blocks && !spec.threads();
        try {
            return isAlone ? worker.exclusive(start, requests) : worker.shared(start, requests);
        } catch (WorkerLost e) {
            if (isAlone && e.wasFrozen) {
                throw RunException.input("%s", String.valueOf(e.getMessage()));
            }
            return alone(requests);
        }
    }

    private <R> R alone(Function<PythonProcess, R> requests) {
        try {
            return worker.exclusive(start, requests);
        } catch (WorkerLost e) {
            throw RunException.input("%s", String.valueOf(e.getMessage()));
        }
    }

    /** Returns the JSON that lists the libraries which the code has imported. */
    String libraries() {
        return run(
                        false,
                        process -> loaded(
                                process,
                                process.send(WorkerMessages.request("libraries").toString())))
                .toString();
    }

    /** Loads and validates the environment, once in each worker. */
    JsonNode define(PythonProcess process) {
        return loaded(
                process,
                process.sendOnce(
                        withEnvironment("define").put("is_first", isFirst).toString()));
    }

    /** Returns whether a reward function of the environment's code uses one of its variables that may change. */
    boolean sharesState(String function) {
        String request =
                WorkerMessages.request("shares-state").put("function", function).toString();
        return run(true, process -> {
            define(process);
            return loaded(process, process.send(request)).path("shares").asBoolean();
        });
    }

    private JsonNode loaded(PythonProcess process, Future<String> response) {
        int seconds = Math.max(LOAD_SECONDS, spec.timeoutSeconds());
        try {
            return response(process, response, "loading", seconds);
        } catch (TimeoutException e) {
            process.end(e);
            throw RunException.input("Cannot load the %s: it took longer than %d s", spec, seconds);
        }
    }

    /**
     * Returns the response to a request of an episode.
     *
     * @param what names the call in messages
     */
    JsonNode call(PythonProcess process, long episode, ObjectNode request, String what) {
        try {
            return response(
                    process, process.send(request.put("episode", episode).toString()), what, spec.timeoutSeconds());
        } catch (TimeoutException e) {
            String message = "The %s failed: %s took longer than %d s (timeout-seconds)"
                    .formatted(spec, what, spec.timeoutSeconds());
            String stack = abandon(process, episode, message);
            throw new RunException(
                    FailureKind.INPUT,
                    stack.isEmpty() ? message : message + "\nTraceback (most recent call last):\n" + stack);
        }
    }

    /** Makes the worker abandon an episode's hung call, and returns where the call hangs, if that is known. */
    private String abandon(PythonProcess process, long episode, String message) {
        try {
            Future<String> abandoned = process.send(
                    WorkerMessages.request("abandon").put("episode", episode).toString());
            return response(process, abandoned, "a call that had timed out", ABANDON_SECONDS)
                    .path("stack")
                    .asText();
        } catch (TimeoutException e) {
            process.end(e);
            throw new WorkerLost(message, true);
        }
    }

    private JsonNode response(PythonProcess process, Future<String> response, String what, int seconds)
            throws TimeoutException {
        try {
            try {
                return WorkerMessages.checked(spec.toString(), response.get(seconds, TimeUnit.SECONDS));
            } catch (ExecutionException e) {
                String exitCode = process.exitCode();
                process.end(e);
                throw new WorkerLost(
                        "The %s failed: its process ended%s during %s".formatted(spec, exitCode, what), false);
            }
        } catch (InterruptedException e) {
            throw WorkerMessages.interrupted(spec.toString(), e);
        }
    }
}
