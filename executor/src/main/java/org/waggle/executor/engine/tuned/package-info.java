/** The tuned path: Llama-like decoders with a hand-written backward pass. */
@NullMarked
package org.waggle.executor.engine.tuned;

import org.jspecify.annotations.NullMarked;
