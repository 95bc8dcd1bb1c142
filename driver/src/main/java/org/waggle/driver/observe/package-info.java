/** Live monitoring of a run: Prometheus metrics and logging context. */
@NullMarked
package org.waggle.driver.observe;

import org.jspecify.annotations.NullMarked;
