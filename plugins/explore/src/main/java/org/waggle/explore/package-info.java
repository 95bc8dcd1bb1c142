/** Exploration and optimization methods without a language model, as jobs. */
@NullMarked
package org.waggle.explore;

import org.jspecify.annotations.NullMarked;
