/**
 * Gets files and models to executors that do not share the driver's disk, and checks those that they must share.
 *
 * <p>{@code ClusterResources} handles what components declare with {@code Resource}, and {@code HubShipping} offers Hub
 * models. {@code DriverFiles} lets tasks read and write the driver's local paths that it has granted, over Spark's RPC.
 */
@NullMarked
package org.waggle.driver.spark.files;

import org.jspecify.annotations.NullMarked;
