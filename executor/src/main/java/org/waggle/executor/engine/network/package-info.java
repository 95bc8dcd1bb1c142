/** Models that an architecture's forward script computes: their shapes and memory estimates. */
@NullMarked
package org.waggle.executor.engine.network;

import org.jspecify.annotations.NullMarked;
