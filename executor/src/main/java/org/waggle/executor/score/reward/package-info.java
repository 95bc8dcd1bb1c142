/** Built-in reward channels. */
@NullMarked
package org.waggle.executor.score.reward;

import org.jspecify.annotations.NullMarked;
