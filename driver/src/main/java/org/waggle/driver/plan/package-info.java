/** Plans a run's steps, and the assignment of each step's items to updates and lanes. */
@NullMarked
package org.waggle.driver.plan;

import org.jspecify.annotations.NullMarked;
