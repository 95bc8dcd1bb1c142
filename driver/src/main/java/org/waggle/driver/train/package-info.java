/** Training: the loop, the phases that supply its batches, and the Spark stages that compute them. */
@NullMarked
package org.waggle.driver.train;

import org.jspecify.annotations.NullMarked;
