/** Divides a GPU among the tasks that run a model outside training. */
@NullMarked
package org.waggle.driver.run.memory.inference;

import org.jspecify.annotations.NullMarked;
