/**
 * Runs that belong to the JVM rather than to their caller: their queue, their records, and resuming them.
 *
 * <p>{@code RunService} gives a run that can outlive its caller a copy of the session, and keeps a {@code Submission}
 * in its folder, from which {@code InterruptedRuns} resumes it.
 */
@NullMarked
package org.waggle.service.run;

import org.jspecify.annotations.NullMarked;
