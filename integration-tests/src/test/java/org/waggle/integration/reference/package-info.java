/** Generates the reference pages and the Python classes from all plugins, and checks that they are up to date. */
@NullMarked
package org.waggle.integration.reference;

import org.jspecify.annotations.NullMarked;
