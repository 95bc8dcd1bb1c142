/** Converts strictly between YAML and records. */
@NullMarked
package org.waggle.common.recipe.yaml;

import org.jspecify.annotations.NullMarked;
