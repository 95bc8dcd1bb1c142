/**
 * Formats problems, conversations and tool calls as a model's input, through its chat template. {@code task} makes the
 * problems, and {@code image} prepares their images.
 */
@NullMarked
package org.waggle.executor.prompt;

import org.jspecify.annotations.NullMarked;
