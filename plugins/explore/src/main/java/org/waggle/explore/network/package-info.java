/** Small networks that are trained on the driver, and batches of their data. */
@NullMarked
package org.waggle.explore.network;

import org.jspecify.annotations.NullMarked;
