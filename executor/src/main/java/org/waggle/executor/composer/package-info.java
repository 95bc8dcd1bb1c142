/** Built-in composers, which combine several reward channels into one reward. */
@NullMarked
package org.waggle.executor.composer;

import org.jspecify.annotations.NullMarked;
