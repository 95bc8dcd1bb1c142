/** Atomic writes, listings and JSON Lines logs on Hadoop file systems. */
@NullMarked
package org.waggle.common.storage;

import org.jspecify.annotations.NullMarked;
