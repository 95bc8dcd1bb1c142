/** Experimental components and methods, each from a single paper. */
@NullMarked
package org.waggle.research;

import org.jspecify.annotations.NullMarked;
