package org.waggle.driver.spark;

import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.resource.ResourceProfile;
import scala.Option;

/** Gives stages their resource profiles. */
public final class StageProfiles {
    private StageProfiles() {}

    /**
     * Makes every stage that reads {@code work} without a shuffle run under a profile. An equal profile that the
     * session already knows is reused: Spark forgets none, and starts separate executors for each.
     */
    public static <T> JavaRDD<T> require(JavaRDD<T> work, ResourceProfile profile) {
        Option<ResourceProfile> known = work.context().resourceProfileManager().getEquivalentProfile(profile);
        return work.withResources(known.isDefined() ? known.get() : profile);
    }
}
