package org.waggle.driver.spark;

import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.spark.SparkEnv;
import org.apache.spark.TaskContext;
import org.apache.spark.util.TaskFailureListener;
import org.slf4j.LoggerFactory;
import org.waggle.common.failure.FailureKind;
import org.waggle.executor.engine.runtime.CudaErrors;

/**
 * Ends an executor after a fatal CUDA error. It would fail every later task, whereas a run recovers from a lost
 * executor.
 */
public final class BrokenGpu {
    private static final Set<TaskContext> WATCHED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private static volatile boolean endsLocalMode;

    private BrokenGpu() {}

    /** Ends this process in local mode too, as a server must. Otherwise the error goes to the command or notebook. */
    public static void endLocalModeToo() {
        endsLocalMode = true;
    }

    static void watch(TaskContext task) {
        if (WATCHED.add(task)) {
            task.addTaskFailureListener((TaskFailureListener) (any, failure) -> endIfFatal(failure));
        }
    }

    private static void endIfFatal(Throwable failure) {
        if (CudaErrors.isFatal(failure)
                && (endsLocalMode || !SparkSessions.isOneProcess(SparkEnv.get().conf()))) {
            LoggerFactory.getLogger(BrokenGpu.class)
                    .error("This process exits, because it can no longer use its GPUs: {}", CudaErrors.reason(failure));
            // Shutdown hooks would wait for tasks that may hang in CUDA.
            Runtime.getRuntime().halt(FailureKind.RESOURCE.exitCode());
        }
    }
}
