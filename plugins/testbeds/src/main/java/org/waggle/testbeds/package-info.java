/** Small seeded tasks with known ground truth, for testing rewards and methods before spending GPU time. */
@NullMarked
package org.waggle.testbeds;

import org.jspecify.annotations.NullMarked;
