package org.waggle.driver.cli.option;

import java.util.OptionalInt;
import org.waggle.driver.spark.TaskGpus;
import org.waggle.executor.engine.runtime.Libtorch;
import picocli.CommandLine.Option;

/** The {@code --gpu} option, which selects the compute device. */
public final class GpuOption {
    private String asked = "";

    @Option(
            names = "--gpu",
            paramLabel = "none|N",
            defaultValue = "",
            description = "GPU index, or none for the CPU (default: the first visible GPU). On a cluster Spark"
                    + " assigns GPUs, so the only valid value is none.")
    void select(String gpu) {
        asked = gpu;
        // Reward models and judges find their device by themselves.
        TaskGpus.request(gpu);
    }

    /** Returns the raw option value; empty if unset. */
    String requested() {
        return asked;
    }

    /** Returns this process's GPU index; empty for the CPU. */
    public OptionalInt ofThisProcess() {
        return Libtorch.gpu(asked);
    }
}
