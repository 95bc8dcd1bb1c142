/** The stages of a step. Each wraps a Spark-independent worker in a few Spark transformations. */
@NullMarked
package org.waggle.driver.train.stage;

import org.jspecify.annotations.NullMarked;
