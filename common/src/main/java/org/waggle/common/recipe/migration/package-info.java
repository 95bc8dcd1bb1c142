/** Brings what earlier releases stored to today's form, and refuses what later ones stored. */
@NullMarked
package org.waggle.common.recipe.migration;

import org.jspecify.annotations.NullMarked;
