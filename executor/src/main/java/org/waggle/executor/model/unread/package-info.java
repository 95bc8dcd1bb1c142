/** Reports the parts of a model's folder that Waggle does not read, and that could change the model's outputs. */
@NullMarked
package org.waggle.executor.model.unread;

import org.jspecify.annotations.NullMarked;
