package org.waggle.driver.stage;

import java.util.List;
import java.util.OptionalInt;
import org.waggle.driver.spark.SparkSessions;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.Libtorch;
import org.waggle.executor.natives.CudaDriver;

/** Detects the GPU, if any, that Spark tasks use. */
public final class GpuStage {

    private GpuStage() {}

    /** Returns a line naming the device in use, or a hint if libtorch cannot use the GPU; empty if there is no GPU. */
    public static String onExecutor(RunContext context) {
        boolean oneProcess = SparkSessions.isOneProcess(context.spark().getConf());
        if (oneProcess
                ? CudaDriver.gpus().isEmpty()
                : TaskGpus.each(context.spark().getConf()) == 0) {
            return "";
        }
        if (!oneProcess && !context.spark().getConf().contains(TaskGpus.TASK_AMOUNT)) {
            return "hint: the executors have GPUs, but Spark assigns none to tasks; falling back to the CPU (start the session with %s=1)"
                    .formatted(TaskGpus.TASK_AMOUNT);
        }
        context.describe("GPU self-test");
        return context.spark()
                .parallelize(List.of(0), 1)
                .map(any -> describe(oneProcess))
                .first();
    }

    private static String describe(boolean oneProcess) {
        OptionalInt gpu = TaskGpus.ofTask();
        if (gpu.isPresent()) {
            CudaDriver.Gpu taken = CudaDriver.gpus().get(gpu.getAsInt());
            return "computes on GPU %d%s: %s"
                    .formatted(gpu.getAsInt(), oneProcess ? "" : " of an executor", taken.describe());
        }
        Libtorch torch = Libtorch.loaded();
        return torch.gpus() > 0
                ? "computes on CPUs, without the GPU"
                : "hint: a GPU is present, but libtorch %s (%s, from %s) cannot use it; falling back to the CPU (run waggle doctor for a fix)"
                        .formatted(torch.version(), torch.flavor(), torch.place());
    }
}
