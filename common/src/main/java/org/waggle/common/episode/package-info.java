/** The conversations of multi-turn episodes, as environments build them and the rollouts table stores them. */
@NullMarked
package org.waggle.common.episode;

import org.jspecify.annotations.NullMarked;
