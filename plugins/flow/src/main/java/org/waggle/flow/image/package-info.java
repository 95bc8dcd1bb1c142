/** Images as numbers and as files. */
@NullMarked
package org.waggle.flow.image;

import org.jspecify.annotations.NullMarked;
