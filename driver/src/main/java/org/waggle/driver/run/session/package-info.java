/** A recipe opened on Spark: the parts of a run, with their models and stages. */
@NullMarked
package org.waggle.driver.run.session;

import org.jspecify.annotations.NullMarked;
