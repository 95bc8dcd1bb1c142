/** The neural acquisition process, which learns to optimize a family of black-box functions. */
@NullMarked
package org.waggle.explore.nap;

import org.jspecify.annotations.NullMarked;
