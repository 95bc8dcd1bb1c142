/** Commands that run a model, a tokenizer or an environment on given input. */
@NullMarked
package org.waggle.driver.cli.inference;

import org.jspecify.annotations.NullMarked;
