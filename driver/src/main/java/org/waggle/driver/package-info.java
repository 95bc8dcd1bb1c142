/**
 * The run as a Spark application. Its layers are {@code cli}, {@code table}, {@code run}, {@code report},
 * {@code train}, {@code dataset}, {@code spark} and {@code observe}, and each may use only those after it. See
 * docs/internals/architecture.md.
 */
@NullMarked
package org.waggle.driver;

import org.jspecify.annotations.NullMarked;
