/** Writes a model as a Hugging Face folder, with its adapter merged and in a chosen dtype. */
@NullMarked
package org.waggle.executor.model.export;

import org.jspecify.annotations.NullMarked;
