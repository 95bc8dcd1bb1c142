/** The recipe: one YAML file, parsed strictly and once into records. */
@NullMarked
package org.waggle.common.recipe;

import org.jspecify.annotations.NullMarked;
