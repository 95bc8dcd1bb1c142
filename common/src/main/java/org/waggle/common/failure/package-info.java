/** Exceptions, exit codes and secret redaction. */
@NullMarked
package org.waggle.common.failure;

import org.jspecify.annotations.NullMarked;
