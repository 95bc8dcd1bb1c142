package org.waggle.driver.spark.access;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;
import org.apache.spark.util.Utils;

/** Keeps a local master's ports from the network, and from the machine's other users, who can reach loopback too. */
final class LocalSecurity {
    private static final String HOST = "spark.driver.host";
    private static final String BIND_ADDRESS = "spark.driver.bindAddress";
    private static final String DEFAULT_ADDRESS = "127.0.0.1";

    private LocalSecurity() {}

    /** Returns the defaults for a master that starts with {@code local}. */
    static Map<String, String> defaults(SparkConf conf) {
        String address = address(conf);
        // Whoever can call Spark's RPC can run code in the driver.
        Map<String, String> defaults = new HashMap<>(Map.of(ClusterSecurity.AUTHENTICATE, "true"));
        defaults.put(UiAddress.SETTING, address);
        if (OwnerOnly.isLoopback(address)) {
            defaults.put(BIND_ADDRESS, address);
            defaults.put(HOST, address.equals(DEFAULT_ADDRESS) ? "localhost" : address);
            defaults.put("spark.ui.filters", OwnerOnly.filter());
        }
        if (isLocalCluster(conf)) {
            // To Spark, this is a standalone cluster, for which it creates no secret.
            defaults.put("spark.authenticate.secret", UUID.randomUUID().toString());
        }
        return defaults;
    }

    /** Gives a local cluster's master, workers and executors the driver's address. Spark has no setting for theirs. */
    static void bindWorkers(SparkConf conf) {
        if (isLocalCluster(conf)) {
            Utils.setCustomHostname(address(conf));
        }
    }

    private static boolean isLocalCluster(SparkConf conf) {
        return conf.get("spark.master").startsWith("local-cluster");
    }

    /** Returns the address that the user has named in any of Spark's ways, or else loopback. */
    private static String address(SparkConf conf) {
        return Stream.of(
                        conf.get(BIND_ADDRESS, null),
                        conf.get(HOST, null),
                        conf.getenv("SPARK_LOCAL_IP"),
                        conf.getenv("SPARK_LOCAL_HOSTNAME"))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(DEFAULT_ADDRESS);
    }
}
