/** Dataset formats: which column has which role, and how a row becomes a problem. */
@NullMarked
package org.waggle.driver.dataset.format;

import org.jspecify.annotations.NullMarked;
