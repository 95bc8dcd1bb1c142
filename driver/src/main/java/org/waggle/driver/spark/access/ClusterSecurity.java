package org.waggle.driver.spark.access;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.spark.SparkConf;

/** Authentication and encryption on YARN and Kubernetes, where Spark creates the secret and hands it to executors. */
final class ClusterSecurity {
    static final String AUTHENTICATE = "spark.authenticate";

    private static final String NETWORK_CRYPTO = "spark.network.crypto.enabled";

    private static final Map<String, String> OF_TRAFFIC = Map.of(
            NETWORK_CRYPTO,
            "true",
            // Version 1 derives its key without a key derivation function, and SASL would encrypt nothing.
            "spark.network.crypto.authEngineVersion",
            "2",
            "spark.network.crypto.saslFallback",
            "false");

    private static final Map<String, String> OF_LOCAL_FILES =
            Map.of("spark.io.encryption.enabled", "true", "spark.io.encryption.keySizeBits", "256");

    private ClusterSecurity() {}

    /** Returns the defaults that fit a cluster's settings; none if those decide the matter. */
    static Map<String, String> defaults(SparkConf conf) {
        String master = conf.get("spark.master");
        boolean createsSecret = master.equals("yarn") || master.startsWith("k8s://");
        // An external shuffle service serves all applications, and refuses those whose settings differ from its own.
        if (!createsSecret
                || !conf.getBoolean(AUTHENTICATE, true)
                || conf.getBoolean("spark.shuffle.service.enabled", false)) {
            return Map.of();
        }
        Map<String, String> defaults = new HashMap<>(OF_LOCAL_FILES);
        defaults.put(AUTHENTICATE, "true");
        boolean hasOtherEncryption = Stream.of("spark.ssl.rpc.enabled", "spark.authenticate.enableSaslEncryption")
                .anyMatch(key -> conf.getBoolean(key, false));
        if (!hasOtherEncryption && conf.getBoolean(NETWORK_CRYPTO, true)) {
            defaults.putAll(OF_TRAFFIC);
        }
        return defaults;
    }
}
