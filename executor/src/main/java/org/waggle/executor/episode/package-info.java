/** Multi-turn episodes: an agent takes turns with an environment, and each episode becomes one completion. */
@NullMarked
package org.waggle.executor.episode;

import org.jspecify.annotations.NullMarked;
