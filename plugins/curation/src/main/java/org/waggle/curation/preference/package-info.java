/** Finds doubtful labels in preference data, and flips, softens or drops them. */
@NullMarked
package org.waggle.curation.preference;

import org.jspecify.annotations.NullMarked;
