/** Loads libtorch, and compiles and calls TorchScript. */
@NullMarked
package org.waggle.executor.engine.runtime;

import org.jspecify.annotations.NullMarked;
