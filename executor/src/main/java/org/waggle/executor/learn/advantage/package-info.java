/** Built-in advantage estimators: rewards in, one number for each token out. */
@NullMarked
package org.waggle.executor.learn.advantage;

import org.jspecify.annotations.NullMarked;
