/** Environments and tools written in Python, and the workers that run their episodes. */
@NullMarked
package org.waggle.executor.score.environment;

import org.jspecify.annotations.NullMarked;
