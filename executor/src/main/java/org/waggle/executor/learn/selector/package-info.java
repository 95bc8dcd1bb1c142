/** Built-in selectors, which choose the completions to train on. */
@NullMarked
package org.waggle.executor.learn.selector;

import org.jspecify.annotations.NullMarked;
