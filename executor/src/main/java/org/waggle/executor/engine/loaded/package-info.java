/** Models that are loaded in libtorch: their weights, adapters, scores and gradients. */
@NullMarked
package org.waggle.executor.engine.loaded;

import org.jspecify.annotations.NullMarked;
