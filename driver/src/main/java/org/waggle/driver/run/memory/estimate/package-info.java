/** Estimates the memory that the models of a recipe need, from their shapes. */
@NullMarked
package org.waggle.driver.run.memory.estimate;

import org.jspecify.annotations.NullMarked;
