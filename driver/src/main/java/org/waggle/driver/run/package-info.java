/** Creates, starts and resumes a training run. */
@NullMarked
package org.waggle.driver.run;

import org.jspecify.annotations.NullMarked;
