/** The stages that measure a policy on held-out data. */
@NullMarked
package org.waggle.driver.train.stage.heldout;

import org.jspecify.annotations.NullMarked;
