/** Built-in composers, which combine several reward channels into one reward. */
@NullMarked
package org.waggle.executor.score.composer;

import org.jspecify.annotations.NullMarked;
