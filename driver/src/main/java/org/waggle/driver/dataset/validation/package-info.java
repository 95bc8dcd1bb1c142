/** Validates each row against what the recipe requires, and assigns its split. */
@NullMarked
package org.waggle.driver.dataset.validation;

import org.jspecify.annotations.NullMarked;
