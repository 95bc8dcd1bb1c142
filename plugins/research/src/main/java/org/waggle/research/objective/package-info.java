/** Losses for policies and reward models. */
@NullMarked
package org.waggle.research.objective;

import org.jspecify.annotations.NullMarked;
