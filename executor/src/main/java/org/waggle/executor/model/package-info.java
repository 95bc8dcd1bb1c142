/**
 * Finds and opens models: Hugging Face folders, adapters and randomly initialized models. {@code architecture} has the
 * built-in families, and {@code policy} loads them into the engine.
 */
@NullMarked
package org.waggle.executor.model;

import org.jspecify.annotations.NullMarked;
