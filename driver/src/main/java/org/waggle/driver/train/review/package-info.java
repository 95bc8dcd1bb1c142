/** Shows what the rewards received, and finds what happened between a completion and its score. */
@NullMarked
package org.waggle.driver.train.review;

import org.jspecify.annotations.NullMarked;
