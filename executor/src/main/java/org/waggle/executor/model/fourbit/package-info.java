/** Reads the NF4 and FP4 tensors of bitsandbytes, and quantizes others the same way. */
@NullMarked
package org.waggle.executor.model.fourbit;

import org.jspecify.annotations.NullMarked;
