package org.waggle.driver.run.job;

import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.apache.spark.SparkConf;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Job;
import org.waggle.driver.train.context.RunCode;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.score.reward.external.AdaptedPython;
import org.waggle.executor.score.reward.external.PythonProgram;

/**
 * A job whose Python components carry their source code, so that it reaches executors with the Spark tasks. Closing
 * this stops the job's Python workers in this JVM.
 *
 * @param run identifies those Python workers
 */
record JobCode(String run, Job job) implements AutoCloseable {
    /** Binds a job's Python components to {@code code}, which is keyed by the file names in the recipe. */
    static JobCode bind(Job job, Map<String, PythonCode> code, SparkConf spark) {
        String run = UUID.randomUUID().toString();
        return new JobCode(run, (Job) Components.replace(job, AdaptedPython.class, part -> {
            PythonCode own = Objects.requireNonNull(code.get(part.file()), part.file());
            return part.bind(new PythonProgram(
                    new WorkerProgram(run, part.file(), RunCode.interpreter(part, spark), () -> own)));
        }));
    }

    @Override
    public void close() {
        WorkerProgram.stopAll(run);
    }
}
