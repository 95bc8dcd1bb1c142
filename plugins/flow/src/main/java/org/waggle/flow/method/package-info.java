/** The advantages, selectors, composers and objectives of the methods for diffusion policies. */
@NullMarked
package org.waggle.flow.method;

import org.jspecify.annotations.NullMarked;
