/**
 * Watches a run's metrics during training for known failure modes, such as entropy collapse. Each {@code Hint} gives a
 * symptom and a remedy in one line. Whether the run's files are intact is a question for {@code report.audit}.
 */
@NullMarked
package org.waggle.driver.report.health;

import org.jspecify.annotations.NullMarked;
