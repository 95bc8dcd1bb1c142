/** Column names and values of rows, independent of the file type. */
@NullMarked
package org.waggle.driver.dataset.schema;

import org.jspecify.annotations.NullMarked;
