/** Who can reach a Spark application that Waggle starts: its addresses, authentication, encryption and UI. */
@NullMarked
package org.waggle.driver.spark.access;

import org.jspecify.annotations.NullMarked;
