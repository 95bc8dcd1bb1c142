/** Reads the NF4 tensors of bitsandbytes, and quantizes others the same way. */
@NullMarked
package org.waggle.executor.model.nf4;

import org.jspecify.annotations.NullMarked;
