/**
 * Brings what earlier releases stored to today's form, and refuses what later ones stored. No other package knows that
 * there were other releases.
 */
@NullMarked
package org.waggle.common.recipe.migration;

import org.jspecify.annotations.NullMarked;
