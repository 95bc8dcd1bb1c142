/** Evaluators of answer selection and of test set contamination. */
@NullMarked
package org.waggle.research.evaluator;

import org.jspecify.annotations.NullMarked;
