package org.waggle.executor.rollout.vllm;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.waggle.common.data.Completion;
import org.waggle.common.failure.RunException;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.rollout.sampler.GeneratorLoop;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Samples from servers, one request per turn. A sequence stays on its server, whose prefix cache holds its context.
 * When a server fails, all its unfinished turns go to the others with the same seeds.
 */
final class ServerGenerator extends GeneratorLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ServerGenerator.class);

    private final ModelSpec spec;
    private final Tokenizer tokenizer;
    private final Map<Integer, Integer> bias;
    private final List<Route> routes = new ArrayList<>();
    private final Map<Integer, Route> routeOfSequence = new HashMap<>();
    private final Queue<Turn> unrouted = new ArrayDeque<>();
    private final List<String> failures = new ArrayList<>();
    private final Set<Replica> used = new LinkedHashSet<>();
    private final int concurrency;

    /** A working server, and its unfinished turns by sequence. */
    private record Route(Replica replica, ExecutorService pool, Map<Integer, Turn> turns) {}

    /** Sends at most {@code concurrency} requests at a time to each replica, all with a logit bias by token. */
    ServerGenerator(List<Replica> replicas, ModelSpec spec, Map<Integer, Integer> bias, int concurrency) {
        this.bias = bias;
        this.spec = spec;
        this.tokenizer = TokenizerCache.prompts(spec).tokenizer();
        this.concurrency = concurrency;
        replicas.forEach(replica ->
                routes.add(new Route(replica, Background.pool("waggle-vllm", concurrency), new TreeMap<>())));
    }

    @Override
    protected void begin(Turn turn) {
        Route route = routeOfSequence.get(turn.sequence());
        if (route == null || route.pool().isShutdown()) {
            unrouted.add(turn);
        } else {
            send(route, turn);
        }
    }

    @Override
    protected void release(int sequence) {
        routeOfSequence.remove(sequence);
    }

    /** Gives the least busy server a run of consecutive turns, since they tend to share prompts. */
    @Override
    protected boolean advance() {
        if (unrouted.isEmpty()) {
            return false;
        }
        Route route = routes.stream()
                .min(Comparator.comparingInt(each -> each.turns().size()))
                .orElseThrow(() -> NoServerException.of(failures));
        int all = unrouted.size()
                + routes.stream().mapToInt(each -> each.turns().size()).sum();
        int share = Math.min(concurrency, (all + routes.size() - 1) / routes.size());
        int count = Math.min(unrouted.size(), share - route.turns().size());
        for (int i = 0; i < count; i++) {
            send(route, unrouted.remove());
        }
        return count > 0;
    }

    private void send(Route route, Turn turn) {
        routeOfSequence.put(turn.sequence(), route);
        route.turns().put(turn.sequence(), turn);
        FutureTask<Completion> request = new FutureTask<>(() -> route.replica().sample(turn, spec, tokenizer, bias));
        route.pool().execute(() -> {
            request.run();
            post(() -> receive(route, turn, request));
        });
    }

    private void receive(Route route, Turn turn, Future<Completion> response) {
        if (route.pool().isShutdown()) {
            return;
        }
        Completion completion;
        try {
            completion = Background.await(response);
        } catch (RunException e) {
            drop(route, String.valueOf(e.getMessage()));
            return;
        }
        used.add(route.replica());
        route.turns().remove(turn.sequence());
        turn.then().accept(completion);
    }

    private void drop(Route route, String reason) {
        route.pool().shutdownNow();
        routes.remove(route);
        failures.add(reason);
        unrouted.addAll(route.turns().values());
        if (!routes.isEmpty()) {
            LOG.warn("{}; its requests go to the other servers", reason);
        }
    }

    /** Returns the replicas that have returned a completion. */
    List<Replica> used() {
        return List.copyOf(used);
    }

    /** Returns the replicas that have not failed. */
    List<Replica> working() {
        return routes.stream().map(Route::replica).toList();
    }

    @Override
    public void close() {
        routes.forEach(route -> route.pool().shutdownNow());
    }
}
