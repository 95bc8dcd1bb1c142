/** Generation with a KV cache. */
@NullMarked
package org.waggle.executor.engine.decoding;

import org.jspecify.annotations.NullMarked;
