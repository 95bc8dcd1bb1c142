/** Diffusion and flow models as policies. */
@NullMarked
package org.waggle.flow;

import org.jspecify.annotations.NullMarked;
