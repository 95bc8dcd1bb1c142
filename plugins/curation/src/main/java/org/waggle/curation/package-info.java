/** Tools that check preference data and rewards before they are used for training. */
@NullMarked
package org.waggle.curation;

import org.jspecify.annotations.NullMarked;
