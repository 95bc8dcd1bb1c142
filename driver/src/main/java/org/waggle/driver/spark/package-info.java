/** Spark extensions: session setup, serializers, the all-gather and stage timing. */
@NullMarked
package org.waggle.driver.spark;

import org.jspecify.annotations.NullMarked;
