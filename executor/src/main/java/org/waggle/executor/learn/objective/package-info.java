/** Built-in losses with their exact derivatives, over plain arrays. */
@NullMarked
package org.waggle.executor.learn.objective;

import org.jspecify.annotations.NullMarked;
