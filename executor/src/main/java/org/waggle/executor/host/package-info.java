/** What the machine provides: native libraries, CUDA and the cache of Hub models. */
@NullMarked
package org.waggle.executor.host;

import org.jspecify.annotations.NullMarked;
