package org.waggle.service.call;

import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.service.run.RunQueries;
import org.waggle.service.run.RunService;

/**
 * The Python program that makes a call.
 *
 * @param isRemote whether it is a Spark Connect client
 */
record Caller(SparkSession spark, Handles handles, boolean isRemote) {
    Storage storage() {
        return HadoopSettings.storage(spark);
    }

    Path path(String path) {
        return storage().qualified(path);
    }

    RunQueries runs() {
        return service().queries(storage());
    }

    RunService service() {
        return isRemote ? RunService.ofServer(spark.sparkContext()) : RunService.of(spark.sparkContext());
    }
}
