/** The stages that probe the executors' CPUs and GPUs before training. */
@NullMarked
package org.waggle.driver.train.stage.device;

import org.jspecify.annotations.NullMarked;
