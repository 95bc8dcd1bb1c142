/** The general path: any architecture's forward script, differentiated by autograd. */
@NullMarked
package org.waggle.executor.engine.general;

import org.jspecify.annotations.NullMarked;
