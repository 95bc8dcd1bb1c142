/** Which files of a dataset folder belong to which split, and what their first rows hold. */
@NullMarked
package org.waggle.driver.dataset.layout;

import org.jspecify.annotations.NullMarked;
