/** Packages the user's Python code, and runs it in worker processes. */
@NullMarked
package org.waggle.executor.python;

import org.jspecify.annotations.NullMarked;
