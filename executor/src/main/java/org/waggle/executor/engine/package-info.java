/**
 * The tensor engine: forward pass, backward pass and generation with a KV cache, in libtorch. No other package uses
 * tensors; inputs and outputs are Java arrays and little-endian bytes.
 */
@NullMarked
package org.waggle.executor.engine;

import org.jspecify.annotations.NullMarked;
