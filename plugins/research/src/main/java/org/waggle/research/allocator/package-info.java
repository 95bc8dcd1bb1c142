/** Allocators that give harder prompts more samples. */
@NullMarked
package org.waggle.research.allocator;

import org.jspecify.annotations.NullMarked;
