/** The built-in model families. Each maps a {@code config.json} to a model, and refuses what it does not implement. */
@NullMarked
package org.waggle.executor.model.architecture;

import org.jspecify.annotations.NullMarked;
