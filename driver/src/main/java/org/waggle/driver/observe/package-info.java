/**
 * Live monitoring of a run. This package has the Prometheus metrics and the logging context. {@code metrics} stores
 * each step's metrics, and {@code progress} shows the progress, the warnings and the closing summary.
 */
@NullMarked
package org.waggle.driver.observe;

import org.jspecify.annotations.NullMarked;
