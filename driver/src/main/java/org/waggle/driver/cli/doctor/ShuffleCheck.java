package org.waggle.driver.cli.doctor;

import java.util.List;
import org.apache.spark.SparkConf;

/** Checks that shuffle data survives when dynamic allocation removes executors. */
final class ShuffleCheck implements ClusterCheck {
    private static final String SUBJECT = "shuffle";
    private static final String PLACE = "cluster";

    @Override
    public List<Finding> findings(Cluster cluster) {
        return List.of(finding(cluster.conf()));
    }

    private static Finding finding(SparkConf conf) {
        boolean service = conf.getBoolean("spark.shuffle.service.enabled", false);
        if (!conf.getBoolean("spark.dynamicAllocation.enabled", false)) {
            return Finding.ok(SUBJECT, PLACE, "static allocation: no shuffle service or tracking needed");
        }
        if (service) {
            return Finding.ok(SUBJECT, PLACE, "external shuffle service");
        }
        boolean moves = conf.getBoolean("spark.decommission.enabled", false)
                && conf.getBoolean("spark.storage.decommission.shuffleBlocks.enabled", false);
        if (conf.getBoolean("spark.dynamicAllocation.shuffleTracking.enabled", true)) {
            return Finding.ok(SUBJECT, PLACE, moves ? "shuffle tracking and decommissioning" : "shuffle tracking");
        }
        return moves
                ? Finding.ok(SUBJECT, PLACE, "shuffle migration on decommissioning")
                : Finding.failed(
                        SUBJECT,
                        PLACE,
                        "dynamic allocation, without service, tracking or decommissioning",
                        "set spark.dynamicAllocation.shuffleTracking.enabled=true");
    }
}
