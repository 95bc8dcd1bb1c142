package org.waggle.driver.spark;

import java.util.List;
import org.apache.spark.Dependency;
import org.apache.spark.SparkContext;
import org.apache.spark.rdd.RDD;
import org.waggle.driver.spark.peer.ConnectionWatch;
import scala.reflect.ClassTag;

/**
 * An RDD of Waggle's own. Spark would log its routine work, such as each release from the cache, under the subclass's
 * name, and so at the level of Waggle's progress. It is logged like that of Spark's RDDs instead.
 */
abstract class CustomRdd<T> extends RDD<T> {
    CustomRdd(SparkContext spark, List<Dependency<?>> dependencies, ClassTag<T> tag) {
        super(spark, SparkTypes.seq(dependencies), tag);
    }

    CustomRdd(RDD<?> parent, ClassTag<T> tag) {
        super(parent, tag);
    }

    /** Runs on an executor before a task reads anything, also in a stage that ends in a shuffle. */
    Object readResolve() {
        ConnectionWatch.start();
        return this;
    }

    @Override
    public String logName() {
        return RDD.class.getName();
    }
}
