package org.waggle.executor.engine.runtime;

import com.sun.jna.Library;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Pointer;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Switches libtorch to its deterministic algorithms for single calls, as {@code torch.use_deterministic_algorithms}
 * does for a process.
 *
 * <p>Nothing else selects FlashAttention's reproducible backward pass. The switch cannot stay on, because it also turns
 * each write to the KV cache into a sort, and makes some operators of diffusion models fail. Since it is global, calls
 * that need the same setting run together, and the others wait their turn. So that lanes on different GPUs do not take
 * turns, everything that runs beside a backward pass accepts {@link Algorithms#EITHER}.
 */
final class Determinism {
    /** RTLD_LAZY | RTLD_NOLOAD: takes the library that DJL has loaded, without exporting its symbols to others. */
    private static final int ALREADY_LOADED = 1 | 4;

    private static final int ALL = Integer.MAX_VALUE;

    private final Consumer<Algorithms> select;
    private final Lock entrance = new ReentrantLock(true);
    private final Semaphore running = new Semaphore(ALL);
    private Algorithms selected = Algorithms.DEFAULT;

    /** Which of libtorch's algorithms a call uses. */
    enum Algorithms {
        DEFAULT,
        DETERMINISTIC,
        /** For calls that compute the same with both. They never wait, and nobody waits for them. */
        EITHER
    }

    Determinism(Consumer<Algorithms> select) {
        this.select = select;
    }

    /** Returns the switch of this process's libtorch, which must be a Linux build if it is ever turned on. */
    static Determinism ofLibtorch() {
        return new Determinism(Determinism::selectInLibtorch);
    }

    /** Runs a call with the given algorithms, once all earlier calls that use the others have ended. */
    <T> T with(Algorithms algorithms, Supplier<T> call) {
        if (algorithms == Algorithms.EITHER) {
            resetIfIdle();
            return call.get();
        }
        enter(algorithms);
        try {
            return call.get();
        } finally {
            running.release();
        }
    }

    /** Turns the switch off unless a call needs it, since a plugin's operator may have no deterministic algorithm. */
    private void resetIfIdle() {
        if (entrance.tryLock()) {
            try {
                // Permits are taken only under the lock, so no call can start meanwhile.
                if (selected != Algorithms.DEFAULT && running.availablePermits() == ALL) {
                    select.accept(Algorithms.DEFAULT);
                    selected = Algorithms.DEFAULT;
                }
            } finally {
                entrance.unlock();
            }
        }
    }

    private void enter(Algorithms algorithms) {
        entrance.lock();
        try {
            if (selected != algorithms) {
                running.acquireUninterruptibly(ALL);
                running.release(ALL);
                select.accept(algorithms);
                selected = algorithms;
            }
            running.acquireUninterruptibly();
        } finally {
            entrance.unlock();
        }
    }

    /** Calls methods of {@code at::Context} by their C++ symbols, since neither DJL nor TorchScript has them. */
    private static void selectInLibtorch(Algorithms algorithms) {
        NativeLibrary torch = NativeLibrary.getInstance("torch_cpu", Map.of(Library.OPTION_OPEN_FLAGS, ALREADY_LOADED));
        Pointer context = torch.getFunction("_ZN2at13globalContextEv").invokePointer(new Object[0]);
        // Otherwise every new tensor would be filled with NaN.
        torch.getFunction("_ZN2at7Context39setDeterministicFillUninitializedMemoryEb")
                .invokeVoid(new Object[] {context, 0});
        torch.getFunction("_ZN2at7Context26setDeterministicAlgorithmsEbb")
                .invokeVoid(new Object[] {context, algorithms == Algorithms.DETERMINISTIC ? 1 : 0, 0});
    }
}
