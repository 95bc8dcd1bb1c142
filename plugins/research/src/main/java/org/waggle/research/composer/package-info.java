/** Composers that shape rewards by length, direction or a reference completion. */
@NullMarked
package org.waggle.research.composer;

import org.jspecify.annotations.NullMarked;
