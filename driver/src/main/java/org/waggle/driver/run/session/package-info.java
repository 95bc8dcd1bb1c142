/**
 * A recipe opened on Spark: the parts of a run, with their models and stages.
 *
 * <p>Each {@code RunPart} has its own loop and {@code Session}. A new part starts where the trained model changes, and
 * where the policy becomes its own LLM judge.
 */
@NullMarked
package org.waggle.driver.run.session;

import org.jspecify.annotations.NullMarked;
