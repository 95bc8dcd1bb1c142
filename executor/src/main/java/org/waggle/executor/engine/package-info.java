/**
 * The tensor engine's interfaces and value types: shapes, policies, parameter layouts, batches and memory estimates.
 * Its subpackages implement them; code outside passes Java arrays and little-endian bytes, never tensors. See
 * docs/internals/engine.md.
 */
@NullMarked
package org.waggle.executor.engine;

import org.jspecify.annotations.NullMarked;
