/** Converts between model shapes and their descriptions, such as {@code config.json}. */
@NullMarked
package org.waggle.executor.engine.config;

import org.jspecify.annotations.NullMarked;
