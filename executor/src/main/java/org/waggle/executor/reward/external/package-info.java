/** User-supplied rewards: Java classes, Python functions and HTTP servers. */
@NullMarked
package org.waggle.executor.reward.external;

import org.jspecify.annotations.NullMarked;
