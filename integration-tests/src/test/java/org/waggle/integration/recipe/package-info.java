/** Reads the shipped and documented recipes, with all plugins. */
@NullMarked
package org.waggle.integration.recipe;

import org.jspecify.annotations.NullMarked;
