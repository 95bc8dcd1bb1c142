/** Atomic writes, listings and JSON Lines logs on Hadoop file systems, and readers of stored text. */
@NullMarked
package org.waggle.common.storage;

import org.jspecify.annotations.NullMarked;
