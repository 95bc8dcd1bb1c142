package org.waggle.driver.spark;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.spark.SparkEnv;
import org.waggle.executor.host.cuda.PythonHost;
import org.waggle.executor.host.cuda.Pythons;

/**
 * Gives an executor the Python of {@code spark.pyspark.python}, and then the driver's, which clusters often have at the
 * same path. The executor asks over RPC, because the settings of a running session can no longer be changed.
 */
public final class SparkPythons implements PythonHost {
    private static final DriverEndpoint<UnaryOperator<Object>> ENDPOINT =
            new DriverEndpoint<>("waggle-pythons", 1, () -> request -> Pythons.all());

    /** Lets executors ask for the driver's interpreters. */
    static void offer(SparkEnv driver) {
        ENDPOINT.service(driver);
    }

    @Override
    public List<String> interpreters() {
        SparkEnv env = SparkEnv.get();
        if (env == null) {
            return List.of();
        }
        List<String> interpreters = new ArrayList<>(List.of(env.conf().get("spark.pyspark.python", "")));
        if (!env.executorId().equals("driver")) {
            ENDPOINT.ask(env, "interpreters")
                    .ifPresent(reply -> ((List<?>) reply).forEach(path -> interpreters.add((String) path)));
        }
        return interpreters;
    }
}
