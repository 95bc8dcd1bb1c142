package org.waggle.executor.score.environment;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.call.python.ForkedProcess;
import org.waggle.executor.call.python.PythonCalls;
import org.waggle.executor.call.python.PythonProcess;
import org.waggle.executor.call.python.WorkerProgram;

/**
 * The worker processes of an environment in this JVM. An episode stays with one worker. A new episode gets a new worker
 * if all workers are busy and the limit allows it. The first worker also calls the reward functions in the
 * environment's code.
 */
final class WorkerPool implements PythonCalls.Pool {
    private static final Logger LOG = LoggerFactory.getLogger(WorkerPool.class);
    private static final ExecutorService WATCHERS = Background.pool("waggle-python-memory", 8);

    private final PythonEnvironment spec;
    private final WorkerProgram program;
    private final EpisodeCalls first;
    private final List<Worker> workers = new ArrayList<>();
    private final Map<String, Trial> trials = new ConcurrentHashMap<>();
    private final Map<String, Boolean> sharing = new ConcurrentHashMap<>();
    private final Object forking = new Object();
    private volatile @Nullable PythonProcess parent;
    private volatile @Nullable Set<String> blocking;
    private volatile boolean usesGpu;
    private volatile boolean keepsState;
    private volatile String libraries = "";

    /** Maximum number of workers; 0 (undecided) until a second worker is needed. */
    private int limit;

    private WorkerCost cost = new WorkerCost(0, 0);

    /**
     * The first call of a tool: the worker that runs it, and a future that completes once its memory use has been
     * measured.
     */
    private record Trial(Worker worker, CompletableFuture<Void> measured) {}

    /** A worker and the number of its open episodes. */
    static final class Worker {
        private final EpisodeCalls calls;
        private volatile boolean isLoaded;
        private int episodes;

        private Worker(EpisodeCalls calls) {
            this.calls = calls;
        }

        EpisodeCalls calls() {
            return calls;
        }
    }

    WorkerPool(PythonEnvironment spec, WorkerProgram program, PythonCalls calls) {
        this.spec = spec;
        this.program = program;
        this.first = new EpisodeCalls(spec, calls, () -> program.start(spec.toString()), true);
        workers.add(new Worker(first));
    }

    /** Loads and validates the environment in the first worker, and returns that worker's description of it. */
    JsonNode prepare() {
        JsonNode defined = first.run(true, first::define);
        usesGpu = defined.path("uses_gpu").asBoolean();
        keepsState = defined.path("keeps_state").asBoolean();
        blocking = Json.elements(defined.path("blocking")).map(JsonNode::asText).collect(Collectors.toSet());
        return defined;
    }

    /**
     * Returns the names of the environment's synchronous calls: the tools that are not async, or the {@code step}
     * method. Available only after {@link #assign}.
     */
    Set<String> blocking() {
        return Objects.requireNonNull(blocking);
    }

    /**
     * Returns whether a reward function shares a variable with the environment. If so, new episodes run in the first
     * worker, where the function sees what they record, unless the recipe states the number of workers.
     */
    boolean tieTo(String function) {
        return sharing.computeIfAbsent(function, first::sharesState);
    }

    /** Assigns a worker to a new episode. The episode must call {@link #leave} when it is done with the worker. */
    Worker assign() {
        if (blocking == null) {
            prepare();
        }
        while (true) {
            Worker worker = leastBusy();
            try {
                if (!worker.isLoaded && !worker.calls.isFirst()) {
                    worker.calls.run(false, worker.calls::define);
                    worker.isLoaded = true;
                }
                return worker;
            } catch (RunException e) {
                leave(worker);
                retire(worker, e);
            }
        }
    }

    /**
     * Returns the worker in which a stateless episode calls a tool: its assigned worker, unless the worker limit now
     * excludes that worker. A tool may load a model on its first call, so other workers wait until that call's memory
     * stops growing.
     */
    Worker admit(Worker worker, String tool) {
        if (spec.workers() > 0 || !blocking().contains(tool) || isSingle()) {
            return worker;
        }
        Trial trial = trials.computeIfAbsent(tool, any -> trial(worker));
        if (!trial.worker().equals(worker)) {
            Background.await(trial.measured());
        }
        if (isWithinLimit(worker)) {
            return worker;
        }
        Worker other = assign();
        leave(worker);
        return other;
    }

    private Trial trial(Worker worker) {
        PythonCalls process = worker.calls.worker();
        long before = process.residentBytes();
        return new Trial(
                worker, CompletableFuture.runAsync(() -> charge(worker, WorkerCost.growth(process, before)), WATCHERS));
    }

    private synchronized void charge(Worker worker, long bytes) {
        cost = cost.plus(bytes);
        limit = Math.min(limit, cost.affordable());
        if (workers.indexOf(worker) >= Math.max(2, limit)) {
            // It has paid already.
            workers.remove(worker);
            workers.add(1, worker);
        }
    }

    private synchronized boolean isWithinLimit(Worker worker) {
        return workers.indexOf(worker) < Math.max(1, limit);
    }

    synchronized void leave(Worker worker) {
        worker.episodes--;
    }

    @Override
    public synchronized boolean hasEpisodes() {
        return workers.stream().anyMatch(worker -> worker.episodes > 0);
    }

    /**
     * Returns whether all episodes run in the first worker. Threads and coroutines overlap within one process, copies
     * of a model on a GPU would take the policy's memory, and several workers would overwrite each other's files, and
     * miss each other's changes to variables.
     */
    private boolean isSingle() {
        return spec.workers() == 1
                || (spec.workers() == 0
                        && (spec.threads()
                                || usesGpu
                                || keepsState
                                || sharing.containsValue(true)
                                || blocking().isEmpty()));
    }

    private synchronized Worker leastBusy() {
        if (isSingle()) {
            limit = 1;
        } else if (limit == 0 && workers.get(0).episodes > 0) {
            decideLimit();
        }
        Worker worker = workers.stream()
                .limit(Math.max(1, limit))
                .min(Comparator.comparingInt(each -> each.episodes))
                .orElseThrow();
        if (worker.episodes > 0 && workers.size() < limit) {
            worker = added();
        }
        worker.episodes++;
        return worker;
    }

    private Worker added() {
        Worker worker = new Worker(new EpisodeCalls(spec, new PythonCalls(), this::fork, false));
        workers.add(worker);
        return worker;
    }

    /** Sets the worker limit. Starts a second worker to measure the cost of each additional process. */
    private void decideLimit() {
        libraries = first.libraries();
        Worker second = added();
        try {
            JsonNode usage = second.calls.run(false, second.calls::define);
            cost = new WorkerCost(
                    cost.bytes() + usage.path("bytes").asLong(),
                    usage.path("cpu_seconds").asDouble());
            limit = spec.workers() > 0 ? spec.workers() : cost.affordable();
        } catch (RunException e) {
            retire(second, e);
        }
    }

    /**
     * Removes and stops a worker that failed to load the code, so that episodes share the other workers. Code that
     * locks a file or listens on a port can be loaded only once.
     */
    private synchronized void retire(Worker worker, RunException cause) {
        if (cause.kind() == FailureKind.INTERNAL) {
            throw cause;
        }
        if (workers.remove(worker)) {
            worker.calls.worker().stop();
            if (limit == 0 || limit > workers.size() + 1) {
                LOG.warn(
                        "A further worker process cannot load the {}, so episodes wait for each other's calls (set its"
                                + " key workers to 1 if that is intended). {}",
                        spec,
                        String.valueOf(cause.getMessage()).lines().findFirst().orElse(""));
            }
            limit = limit == 0 ? workers.size() : Math.min(limit, workers.size());
        }
    }

    private PythonProcess fork() {
        PythonProcess current;
        synchronized (forking) {
            current = parent;
            if (current == null || !current.isAlive()) {
                current = program.startParent(spec.toString(), libraries);
                parent = current;
            }
        }
        return program.adopt(ForkedProcess.of(current, EpisodeCalls.LOAD_SECONDS));
    }

    /** Stops all workers but the first, which owns the pool. */
    @Override
    public synchronized void stop() {
        workers.stream().skip(1).forEach(worker -> worker.calls.worker().stop());
        PythonProcess current = parent;
        if (current != null) {
            current.stop();
        }
    }
}
