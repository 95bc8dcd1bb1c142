/**
 * The life of a run. {@code RunSetup} creates its folder, and {@code TrainingRun} starts or resumes it.
 *
 * <p>Before the first step, {@code resolve} completes the recipe, {@code preflight} checks it, {@code memory} fits it
 * to the executors, {@code input} records what it reads, and {@code session} opens its models and stages. During
 * training, {@code journal} writes metrics and checkpoints.
 *
 * <p>{@code arms} trains the variants of a comparison, {@code series} trains repeatedly on new data, {@code job} runs
 * algorithms that have their own loop, and {@code evaluation} evaluates without a run.
 */
@NullMarked
package org.waggle.driver.run;

import org.jspecify.annotations.NullMarked;
