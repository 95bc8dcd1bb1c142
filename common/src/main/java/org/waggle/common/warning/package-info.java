/** Warnings as records, and the catalog of their stable names. */
@NullMarked
package org.waggle.common.warning;

import org.jspecify.annotations.NullMarked;
