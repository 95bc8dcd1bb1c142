package org.waggle.service.call;

import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.storage.Storage;
import org.waggle.common.storage.Umask;
import org.waggle.common.storage.UmaskSettings;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.spark.access.SessionWriters;
import org.waggle.service.run.RunQueries;
import org.waggle.service.run.RunService;

/**
 * The Python program that makes a call.
 *
 * @param isRemote whether it is a Spark Connect client
 */
record Caller(SparkSession spark, Handles handles, boolean isRemote) {
    /** Keeps what a server writes for this client from those whom its umask shuts out. A classic JVM has that umask. */
    void follow(Umask umask) {
        Umask client = isRemote ? umask.ofReaders() : new Umask(0);
        if (client.bits() != 0) {
            spark.conf().set(UmaskSettings.OF_CLIENT, client.toString());
        } else {
            spark.conf().unset(UmaskSettings.OF_CLIENT);
        }
        SessionWriters.follow(spark, client);
    }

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
