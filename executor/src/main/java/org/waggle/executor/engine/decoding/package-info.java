/** Generation with a KV cache, on both the tuned and the general path. */
@NullMarked
package org.waggle.executor.engine.decoding;

import org.jspecify.annotations.NullMarked;
