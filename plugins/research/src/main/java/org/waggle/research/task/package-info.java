/** Tasks that the papers train or evaluate on. */
@NullMarked
package org.waggle.research.task;

import org.jspecify.annotations.NullMarked;
