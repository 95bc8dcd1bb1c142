/** Cleans the labels of a preference dataset with reward models, as a Spark job. */
@NullMarked
package org.waggle.driver.curation;

import org.jspecify.annotations.NullMarked;
