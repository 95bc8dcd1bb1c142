/** Worker code that does not depend on Spark: generation, rewards, gradients and the optimizer. */
@NullMarked
package org.waggle.executor;

import org.jspecify.annotations.NullMarked;
