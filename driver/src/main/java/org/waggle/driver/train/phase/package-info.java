/** The training phase types: their settings, their data requirements, and how they build training batches. */
@NullMarked
package org.waggle.driver.train.phase;

import org.jspecify.annotations.NullMarked;
