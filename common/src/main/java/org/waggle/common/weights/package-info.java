/** Reads and writes safetensors files, single or sharded with an index. */
@NullMarked
package org.waggle.common.weights;

import org.jspecify.annotations.NullMarked;
