package org.waggle.executor.rollout.episode;

import java.nio.IntBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Generator;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.model.storage.ModelHost;
import org.waggle.executor.prompt.Prompts;

/**
 * Episodes that share a generator. Each runs on a thread of its own, so one can wait for a tool while others decode.
 */
final class EpisodeBatch {
    private static final ModelHost HOST = ModelHost.find();

    /**
     * Maximum wait for the initial episodes to request their first turn before decoding starts. Waiting for all could
     * hang, since an environment may serve fewer episodes at once than there are slots.
     */
    private static final int GATHER_MILLIS = 500;

    private final Generator generator;
    private final Prompts prompts;
    private final Map<IntBuffer, int[]> sharedPrompts = new ConcurrentHashMap<>();
    private final AtomicInteger expected = new AtomicInteger();
    private final CompletableFuture<Boolean> gathered = new CompletableFuture<>();

    EpisodeBatch(Generator generator, Prompts prompts) {
        this.generator = generator;
        this.prompts = prompts;
    }

    Prompts prompts() {
        return prompts;
    }

    /** Opens a sequence; equal prompts can share their prefill. */
    Generator.Sequence open(int[] prompt, int maxPromptTokens) {
        if (prompt.length > maxPromptTokens) {
            throw RunException.input(
                    "Invalid prompt of an episode: %d tokens (must be at most %d: episodes.max-prompt-tokens, or the"
                            + " context length minus max-tokens)",
                    prompt.length, maxPromptTokens);
        }
        return generator.open(sharedPrompts.computeIfAbsent(IntBuffer.wrap(prompt), IntBuffer::array));
    }

    /** Records that an episode has requested a turn, or ended without one. */
    void arrived() {
        if (expected.decrementAndGet() == 0) {
            gathered.complete(true);
        }
    }

    /** Runs episodes, at most {@code concurrency} at a time, while this thread generates. Returns them in order. */
    <R> List<R> run(List<Supplier<R>> episodes, int concurrency) {
        expected.set(Math.min(concurrency, episodes.size()));
        generator.isolate();
        // The generator stops when all sequences are closed, which may happen before the last episode opens its own.
        Generator.Sequence keepAlive = generator.open(new int[] {0});
        ExecutorService pool = Background.pool("waggle-episode", concurrency);
        // An environment may load a model.
        Executor onLanesGpu = task -> pool.execute(new FutureTask<>(HOST.onCallersDevice(Executors.callable(task))));
        try {
            List<CompletableFuture<R>> running = episodes.stream()
                    .map(episode -> CompletableFuture.supplyAsync(episode, onLanesGpu))
                    .toList();
            CompletableFuture<Void> all = CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((done, failure) -> keepAlive.close());
            // Prompts that arrive together are prefilled once per group.
            Background.await(gathered.completeOnTimeout(false, GATHER_MILLIS, TimeUnit.MILLISECONDS));
            generator.run();
            Background.await(all);
            return running.stream().map(CompletableFuture::join).toList();
        } finally {
            pool.shutdownNow();
        }
    }
}
