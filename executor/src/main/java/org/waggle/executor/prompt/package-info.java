/** Formats problems, conversations and tool calls as a model's input, through its chat template. */
@NullMarked
package org.waggle.executor.prompt;

import org.jspecify.annotations.NullMarked;
