package org.waggle.common.checkpoint;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Checks several files at once. One thread hashes about a gigabyte a second, and a checkpoint can have hundreds. */
final class Concurrently {
    private static final int THREADS = 16;

    private Concurrently() {}

    /** Checks all files, and throws the failure of the first in the list that fails. */
    static <T> void check(List<T> files, Consumer<T> check) {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<Void>> checks = files.stream()
                    .map(file -> CompletableFuture.runAsync(() -> check.accept(file), threads))
                    .toList();
            // This ignores interrupts, since an unfinished check must not pass for a damaged checkpoint.
            checks.forEach(CompletableFuture::join);
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof RuntimeException failure ? failure : e;
        } finally {
            threads.shutdownNow();
        }
    }
}
