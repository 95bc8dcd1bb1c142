package org.waggle.executor.call.guard;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Component;
import org.waggle.common.spi.Task;
import org.waggle.executor.model.storage.ModelHost;

/**
 * Wraps calls to a component. An exception, a timeout or an invalid result stops the run with one message that names
 * the component, so it is not mistaken for a bug in Waggle.
 *
 * @param name its name in messages, such as {@code composer WeightedSum of phase grpo}
 * @param timeoutSeconds time limit per call
 * @param limit what messages call that limit
 */
public record Guarded<C extends Component>(String name, C component, int timeoutSeconds, String limit)
        implements Serializable {
    /** Guards a component with the recipe's time limit. */
    public Guarded(String name, C component, int timeoutSeconds) {
        this(name, component, timeoutSeconds, "engine.component-timeout-seconds");
    }

    /**
     * Guards a component of a phase.
     *
     * @param axis its extension point, such as {@code composer}
     */
    public static <C extends Component> Guarded<C> of(String axis, C component, String phase, int timeoutSeconds) {
        String type = component.getClass().getSimpleName();
        return new Guarded<>("%s %s of phase %s".formatted(axis, type, phase), component, timeoutSeconds);
    }

    /** Guards the task of a recipe. */
    public static Guarded<Task> of(Task task, int timeoutSeconds) {
        return new Guarded<>("task " + task.getClass().getSimpleName(), task, timeoutSeconds);
    }

    /** Guards an updated component with the same name and timeout. */
    public Guarded<C> with(C other) {
        return new Guarded<>(name, other, timeoutSeconds, limit);
    }

    /**
     * Calls the component on a separate thread and returns the result.
     *
     * @param about describes the input in messages, such as {@code group s000012-n0-g00003}
     * @param invocation validates the result too, so that errors from a malformed result are guarded as well
     * @throws RunException if the component throws, returns null, or times out
     */
    public <R> R call(String about, Function<? super C, R> invocation) {
        return callEach(List.of(about), it -> it, (it, thing) -> invocation.apply(it))
                .get(0);
    }

    /**
     * Calls the component for each input in turn, on a separate thread. The timeout applies per call, because the
     * component does not control the number of inputs.
     *
     * @param about describes an input in messages
     * @throws RunException if the component throws, returns null, or times out for any input
     */
    public <A, R> List<R> callEach(List<A> things, Function<A, String> about, BiFunction<? super C, A, R> invocation) {
        Turn turn = new Turn();
        Future<List<R>> answers = Bystander.call(() -> IntStream.range(0, things.size())
                .mapToObj(i -> {
                    turn.begins(i);
                    TimeLeft.begins(Duration.ofSeconds(timeoutSeconds));
                    A thing = things.get(i);
                    return callWithoutTimeout(about.apply(thing), it -> invocation.apply(it, thing));
                })
                .toList());
        try {
            return waited(answers, turn);
        } catch (TimeoutException e) {
            String slow = about.apply(things.get(turn.index()));
            answers.cancel(true);
            throw RunException.input(
                    "Cannot continue: %s timed out after %d s (%s; %s)", name, timeoutSeconds, limit, slow);
        } catch (ExecutionException e) {
            throw blamed(about.apply(things.get(turn.index())), e.getCause() == null ? e : e.getCause());
        } catch (InterruptedException e) {
            answers.cancel(true);
            throw RunException.interrupted(
                    FailureKind.INTERNAL, "Cannot continue: interrupted (%s)".formatted(name), e);
        }
    }

    /** Waits for all results, unless a single call times out. */
    private <R> R waited(Future<R> answers, Turn turn)
            throws ExecutionException, InterruptedException, TimeoutException {
        while (true) {
            Duration left = Duration.ofSeconds(timeoutSeconds).minus(turn.elapsed());
            try {
                return answers.get(left.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                if (turn.elapsed().toSeconds() >= timeoutSeconds) {
                    throw e;
                }
            }
        }
    }

    /**
     * Like {@link #call}, but on this thread and without a timeout. Use it inside a call that covers many inputs, so
     * that a failure names one of them, or for work of unpredictable duration.
     */
    public <R> R callWithoutTimeout(String about, Function<? super C, R> invocation) {
        try {
            return present(about, invocation.apply(component));
        } catch (RuntimeException | LinkageError | StackOverflowError e) {
            throw blamed(about, e);
        }
    }

    /** Rejects a result unless a condition holds, with the message {@code Invalid NAME: VALUE (RULE; ABOUT)}. */
    public void check(boolean condition, Object value, String rule, String about) {
        if (!condition) {
            throw RunException.input("Invalid %s: %s (%s; %s)", name, value, rule, about);
        }
    }

    private <R> R present(String about, R answer) {
        if (answer == null) {
            throw RunException.input("Invalid %s: it returned null (%s)", name, about);
        }
        return answer;
    }

    /**
     * Attributes a failure to the component. User-facing exceptions and out-of-memory errors pass through unchanged.
     */
    private RuntimeException blamed(String about, Throwable thrown) {
        if (thrown instanceof RunException known) {
            return known;
        }
        if (thrown instanceof OutOfMemoryError memory) {
            throw memory;
        }
        String advice = MissingCode.advice(thrown).map("; "::concat).orElse("");
        return new RunException(
                FailureKind.INPUT,
                "Cannot continue: %s threw %s (%s%s)".formatted(name, OneLine.of(thrown), about, advice),
                new ComponentFailure(thrown));
    }

    /** The index and start time of the current call, written by the calling thread and read by the waiting one. */
    private static final class Turn {
        private volatile Call call = new Call(0, System.nanoTime());

        private record Call(int index, long began) {}

        /** Records the start of a call. */
        void begins(int index) {
            call = new Call(index, System.nanoTime());
        }

        /** Returns the zero-based index of the current call. */
        int index() {
            return call.index;
        }

        /** Returns the current call's elapsed time. */
        Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - call.began);
        }
    }

    /** Daemon threads for component calls, so that a hung call does not block a task's thread. */
    private static final class Bystander {
        private static final ExecutorService THREADS =
                Executors.newCachedThreadPool(Background.daemons("waggle-component"));

        private static final ModelHost HOST = ModelHost.find();

        private Bystander() {}

        /** Calls in another thread, with the caller's class loader and GPU. */
        static <R> Future<R> call(Callable<R> work) {
            ClassLoader loader = Thread.currentThread().getContextClassLoader();
            return THREADS.submit(HOST.onCallersDevice(() -> {
                Thread.currentThread().setContextClassLoader(loader);
                return work.call();
            }));
        }
    }

    /** A serializable copy of a component's exception, whose own class or fields might not reach the driver. */
    private static final class ComponentFailure extends RuntimeException {
        ComponentFailure(Throwable thrown) {
            super(thrown.toString(), thrown.getCause() == null ? null : new ComponentFailure(thrown.getCause()));
            setStackTrace(thrown.getStackTrace());
        }
    }
}
