/** Images as numbers and as files, and the interfaces of their rewards. */
@NullMarked
package org.waggle.flow.image;

import org.jspecify.annotations.NullMarked;
