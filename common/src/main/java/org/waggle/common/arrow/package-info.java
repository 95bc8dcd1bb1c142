/** Arrow codecs for the groups and training items that executors exchange, with one schema each. */
@NullMarked
package org.waggle.common.arrow;

import org.jspecify.annotations.NullMarked;
