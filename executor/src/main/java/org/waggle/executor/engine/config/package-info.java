/**
 * Converts between model shapes and their descriptions, such as {@code config.json}, which selects the engine's tuned
 * or general path.
 */
@NullMarked
package org.waggle.executor.engine.config;

import org.jspecify.annotations.NullMarked;
