/** The data, code and files that a run reads, as recorded when it began. */
@NullMarked
package org.waggle.driver.run.input;

import org.jspecify.annotations.NullMarked;
