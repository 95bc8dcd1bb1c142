/** The samplers, each with its search. */
@NullMarked
package org.waggle.search.sampler;

import org.jspecify.annotations.NullMarked;
