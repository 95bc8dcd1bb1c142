/** Text as a model reads and writes it: tokenizers, chat templates and tool calls. */
@NullMarked
package org.waggle.executor.text;

import org.jspecify.annotations.NullMarked;
