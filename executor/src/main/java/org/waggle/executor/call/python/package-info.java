/**
 * Packages the user's Python code, and runs it in worker processes. The code is broadcast as zip archives, and each JVM
 * runs a worker for each archive. Further workers for episodes are forked from a process that has imported only
 * libraries.
 */
@NullMarked
package org.waggle.executor.call.python;

import org.jspecify.annotations.NullMarked;
