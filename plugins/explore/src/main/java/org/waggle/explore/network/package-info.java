/** Small networks that are trained on the driver. */
@NullMarked
package org.waggle.explore.network;

import org.jspecify.annotations.NullMarked;
