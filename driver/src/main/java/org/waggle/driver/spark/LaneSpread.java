package org.waggle.driver.spark;

import static org.waggle.driver.observe.metrics.NumberText.counted;

import java.util.Optional;
import org.apache.spark.SparkConf;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.RolloutsRecipe;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/** Compares a run's lanes with the executors and GPUs of a cluster. */
public record LaneSpread(Recipe recipe, SparkConf conf, int executors) {
    /** Describes the lanes and the cluster. */
    public String found() {
        return "%s for gradients and %d for rollouts, on %s%s%s"
                .formatted(
                        counted(nodes() * engine().lanes(), "lane"),
                        nodes() * engine().rolloutLanes(),
                        ConfiguredCluster.isDynamic(conf) ? "up to " : "",
                        counted(executors, "executor"),
                        gpus() == 0 ? "" : " with " + counted(gpus(), "GPU"));
    }

    /** Returns how to use the executors or GPUs that no lane uses; empty if there are none. */
    public Optional<String> advice() {
        // Dynamic allocation releases what is idle.
        return ConfiguredCluster.isDynamic(conf) || busyDevices() >= devices()
                ? Optional.empty()
                : Optional.of(
                        "start a new run with engine.lanes and engine.rollout-lanes set to %d, or use fewer executors"
                                .formatted((devices() + nodes() - 1) / nodes()));
    }

    /** Returns a warning if executors or GPUs would be idle. */
    public Optional<Warning> hint() {
        return advice().map(advice -> WarningKind.IDLE_EXECUTORS.of("the lanes use only %d of %s; %s"
                .formatted(busyDevices(), counted(devices(), gpus() == 0 ? "executor" : "GPU"), advice)));
    }

    /** Reports when a run starts or resumes, after so many finished steps. */
    public void report(Log log, int finished) {
        log.accept(found());
        if (finished > 0) {
            // The run cannot change its lanes any more, so a larger cluster must not stop it in strict mode.
            hint().map(Warning::message).ifPresent(log::note);
            return;
        }
        hint().ifPresent(log::warn);
        if (ConfiguredCluster.isDynamic(conf) && !ConfiguredCluster.statesExecutors(conf)) {
            log.note(
                    "dynamic allocation has no limit for the lanes to follow; to use more executors, set %s or engine.lanes"
                            .formatted(ConfiguredCluster.MAX_EXECUTORS));
        }
    }

    /** Returns the most executors or GPUs that have work at once. */
    private int busyDevices() {
        boolean samples =
                recipe.phases().stream().anyMatch(phase -> phase.sampling().isPresent());
        if (samples && recipe.rollouts().staleness() > 0) {
            return nodes() * (gradientDevices() + engine().rolloutLanes());
        }
        boolean generates = samples && !(recipe.rollouts() instanceof RolloutsRecipe.Vllm);
        return nodes() * Math.max(gradientDevices(), generates ? engine().rolloutLanes() : 0);
    }

    private int gradientDevices() {
        return engine().lanes() * TaskResources.on(conf, engine().placement()).span(engine());
    }

    private int devices() {
        return Math.max(executors, gpus());
    }

    private int gpus() {
        return GpuSize.fromSettings(conf) > 0 ? executors * TaskGpus.each(conf) : 0;
    }

    private int nodes() {
        return Math.max(1, recipe.nodes().size());
    }

    private EngineRecipe engine() {
        return recipe.engine();
    }
}
