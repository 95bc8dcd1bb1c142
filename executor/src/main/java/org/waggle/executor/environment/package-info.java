/** Environments and tools written in Python, and the workers that run their episodes. */
@NullMarked
package org.waggle.executor.environment;

import org.jspecify.annotations.NullMarked;
