/** Finds data files and tables, and reads their rows. */
@NullMarked
package org.waggle.driver.dataset.source;

import org.jspecify.annotations.NullMarked;
