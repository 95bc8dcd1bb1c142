/** Noise levels, and the Gaussian transitions between them. */
@NullMarked
package org.waggle.flow.schedule;

import org.jspecify.annotations.NullMarked;
