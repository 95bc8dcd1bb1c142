/** Parses the tool calls in a turn, in the syntax of each model family. */
@NullMarked
package org.waggle.executor.text.toolcall;

import org.jspecify.annotations.NullMarked;
