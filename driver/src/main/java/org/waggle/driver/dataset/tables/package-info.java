/** Snapshots of the Spark tables that environments and rewards read. */
@NullMarked
package org.waggle.driver.dataset.tables;

import org.jspecify.annotations.NullMarked;
