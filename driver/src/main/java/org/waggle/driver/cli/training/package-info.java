/** Commands that prepare and start training runs. */
@NullMarked
package org.waggle.driver.cli.training;

import org.jspecify.annotations.NullMarked;
