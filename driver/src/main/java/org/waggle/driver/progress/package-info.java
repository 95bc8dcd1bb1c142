/** A run's progress display and closing summary. */
@NullMarked
package org.waggle.driver.progress;

import org.jspecify.annotations.NullMarked;
