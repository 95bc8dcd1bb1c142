/** A grid world with a key and an exit: a task, an environment and a scripted teacher. */
@NullMarked
package org.waggle.agents.maze;

import org.jspecify.annotations.NullMarked;
