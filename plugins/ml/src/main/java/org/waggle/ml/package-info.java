/** Spark ML pipeline stages for language model training, generation and scoring. */
@NullMarked
package org.waggle.ml;

import org.jspecify.annotations.NullMarked;
