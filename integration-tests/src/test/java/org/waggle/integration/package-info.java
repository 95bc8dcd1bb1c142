/** Architecture tests and end-to-end runs. */
@NullMarked
package org.waggle.integration;

import org.jspecify.annotations.NullMarked;
