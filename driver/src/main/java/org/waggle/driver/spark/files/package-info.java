/** Gets files and models to executors that do not share the driver's disk, and checks those that they must share. */
@NullMarked
package org.waggle.driver.spark.files;

import org.jspecify.annotations.NullMarked;
