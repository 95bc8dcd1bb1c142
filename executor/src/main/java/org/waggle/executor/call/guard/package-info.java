/** Calls a recipe's components with timeouts, and attributes failures to them by name. */
@NullMarked
package org.waggle.executor.call.guard;

import org.jspecify.annotations.NullMarked;
