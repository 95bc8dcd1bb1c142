package org.waggle.driver.cli.option;

import java.util.List;
import java.util.OptionalInt;
import org.waggle.common.warning.Log;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.Libtorch;
import picocli.CommandLine.Option;

/** The {@code --gpu} option, which selects the compute device. */
public final class GpuOption {
    private String asked = "";
    private boolean hasNoted;

    @Option(
            names = "--gpu",
            paramLabel = "N|all|none",
            defaultValue = "",
            description = "GPU index, a list such as 0,2, all, or none for the CPU (default: the first visible GPU)."
                    + " On a cluster Spark assigns GPUs, so the only valid value is none.")
    void select(String gpu) {
        asked = gpu;
        // Reward models and judges find their device by themselves.
        TaskGpus.request(gpu);
    }

    /** Returns the raw option value; empty if unset. */
    String requested() {
        return asked;
    }

    /** Returns the GPU of a command that computes outside Spark's tasks, and so on only one; empty for the CPU. */
    public OptionalInt ofThisProcess() {
        List<Integer> gpus = Libtorch.select(asked);
        if (gpus.size() > 1 && !hasNoted) {
            hasNoted = true;
            System.err.printf(
                    "%sthis command computes on one GPU, so of --gpu %s it uses GPU %d%n",
                    Log.NOTE, asked, gpus.get(0));
        }
        return Libtorch.gpu(asked);
    }
}
