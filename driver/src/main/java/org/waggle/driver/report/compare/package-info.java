/** Compares arms across seeds: the arms file, statistics, and reports in Markdown, JSON and HTML. */
@NullMarked
package org.waggle.driver.report.compare;

import org.jspecify.annotations.NullMarked;
