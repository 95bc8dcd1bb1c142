/** Plans a run's steps, and the assignment of each step's items to updates and lanes. */
@NullMarked
package org.waggle.driver.train.plan;

import org.jspecify.annotations.NullMarked;
