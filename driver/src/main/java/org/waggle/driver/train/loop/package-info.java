/** The training loop, with its phase transitions and optimizer updates. */
@NullMarked
package org.waggle.driver.train.loop;

import org.jspecify.annotations.NullMarked;
