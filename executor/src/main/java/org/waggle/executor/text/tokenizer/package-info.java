/** Text to token ids and back. */
@NullMarked
package org.waggle.executor.text.tokenizer;

import org.jspecify.annotations.NullMarked;
