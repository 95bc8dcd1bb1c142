/** Search at inference time: samplers that spend more computation on a prompt for a better completion. */
@NullMarked
package org.waggle.search;

import org.jspecify.annotations.NullMarked;
