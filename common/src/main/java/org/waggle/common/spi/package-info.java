/** The extension points, one interface each. A component is a record that holds both settings and algorithm. */
@NullMarked
package org.waggle.common.spi;

import org.jspecify.annotations.NullMarked;
