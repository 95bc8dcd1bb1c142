/** Describes the registered methods and papers, for {@code waggle methods} and the Python classes. */
@NullMarked
package org.waggle.common.recipe.catalog;

import org.jspecify.annotations.NullMarked;
