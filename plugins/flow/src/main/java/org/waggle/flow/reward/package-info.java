/** Rewards for images, videos and points. */
@NullMarked
package org.waggle.flow.reward;

import org.jspecify.annotations.NullMarked;
