/** Finds and opens models: Hugging Face folders, adapters and randomly initialized models. */
@NullMarked
package org.waggle.executor.model;

import org.jspecify.annotations.NullMarked;
