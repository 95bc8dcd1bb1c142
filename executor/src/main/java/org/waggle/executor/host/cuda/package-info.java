/** Finds PyTorch's CUDA libraries and the CUDA graph extension on this machine. */
@NullMarked
package org.waggle.executor.host.cuda;

import org.jspecify.annotations.NullMarked;
