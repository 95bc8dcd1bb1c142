/** Resolves the recipes, environments and samplers that users name against their cluster, models and data. */
@NullMarked
package org.waggle.driver.run.resolve;

import org.jspecify.annotations.NullMarked;
