/** BARFI, which learns how much of a heuristic reward to use. */
@NullMarked
package org.waggle.explore.barfi;

import org.jspecify.annotations.NullMarked;
