/** Test-only components, registered like those in a user's jar. */
@NullMarked
package org.waggle.integration.component;

import org.jspecify.annotations.NullMarked;
