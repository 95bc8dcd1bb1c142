/** Finds what a dataset holds that training does not read, or reads as something else. */
@NullMarked
package org.waggle.driver.dataset.unread;

import org.jspecify.annotations.NullMarked;
