/** The commands {@code waggle serve} and {@code waggle runs}. */
@NullMarked
package org.waggle.service.cli;

import org.jspecify.annotations.NullMarked;
