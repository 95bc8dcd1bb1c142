/** Recurring training on newly arrived data, with one folder per run and one promoted model. */
@NullMarked
package org.waggle.driver.run.series;

import org.jspecify.annotations.NullMarked;
