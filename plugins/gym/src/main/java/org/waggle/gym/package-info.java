/** Nine tasks of reasoning-gym ("Reasoning Gym", arXiv:2505.24760) and the reward that scores them. */
@NullMarked
package org.waggle.gym;

import org.jspecify.annotations.NullMarked;
