/** Resolves a user's recipe into a complete one: short forms, overrides, defaults and {@code auto} keys. */
@NullMarked
package org.waggle.common.recipe.resolve;

import org.jspecify.annotations.NullMarked;
