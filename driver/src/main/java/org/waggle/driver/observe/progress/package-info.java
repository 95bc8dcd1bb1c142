/** A run's progress display and closing summary. */
@NullMarked
package org.waggle.driver.observe.progress;

import org.jspecify.annotations.NullMarked;
