/** Converts between model shapes and their descriptions, such as {@code config.json}. */
package org.waggle.executor.engine.config;
