/** Benchmarks the stages of a training step against this machine's limits. */
@NullMarked
package org.waggle.driver.cli.bench;

import org.jspecify.annotations.NullMarked;
