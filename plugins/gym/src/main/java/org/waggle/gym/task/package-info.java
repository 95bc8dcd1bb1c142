/** Generates questions for nine reasoning-gym tasks, and regenerates those of peers to verify them. */
@NullMarked
package org.waggle.gym.task;

import org.jspecify.annotations.NullMarked;
