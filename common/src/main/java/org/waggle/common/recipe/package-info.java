/** The records that make up a recipe, and their validation. */
@NullMarked
package org.waggle.common.recipe;

import org.jspecify.annotations.NullMarked;
