/** Calls that leave Waggle's code: to users' components, to Python workers and to HTTP servers. */
@NullMarked
package org.waggle.executor.call;

import org.jspecify.annotations.NullMarked;
