/** Selectors that filter, resample or weight completions. */
@NullMarked
package org.waggle.research.selector;

import org.jspecify.annotations.NullMarked;
