/** One-line hints for known training failure modes, each with a symptom and a remedy. */
@NullMarked
package org.waggle.driver.report.health;

import org.jspecify.annotations.NullMarked;
