/** Finds the folders of Delta, Iceberg and Hudi tables, and reads them through their Spark connectors. */
@NullMarked
package org.waggle.driver.dataset.lake;

import org.jspecify.annotations.NullMarked;
