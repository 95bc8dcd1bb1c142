/** Advantage estimators that reweight completions or tokens. */
@NullMarked
package org.waggle.research.advantage;

import org.jspecify.annotations.NullMarked;
