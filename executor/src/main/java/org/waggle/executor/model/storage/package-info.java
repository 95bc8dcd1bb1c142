/** Where a process reads a model's weights, and which stored tensors hold them. */
@NullMarked
package org.waggle.executor.model.storage;

import org.jspecify.annotations.NullMarked;
