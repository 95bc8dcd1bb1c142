/** Built-in rules for how many completions a problem gets. */
@NullMarked
package org.waggle.executor.rollout.allocator;

import org.jspecify.annotations.NullMarked;
