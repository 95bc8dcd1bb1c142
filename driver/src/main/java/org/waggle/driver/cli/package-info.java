/**
 * The command line, and all output to the terminal. {@code Main} is the entry point, and {@code Failures} unwraps
 * errors from Spark's exceptions.
 *
 * <p>The commands are in {@code training}, {@code evaluation}, {@code inference}, {@code results} and {@code hardware},
 * and their shared options are in {@code option}. Four packages each do the work of one command: {@code dryrun} for
 * {@code waggle check}, {@code doctor} for {@code waggle doctor}, {@code bench} for {@code waggle bench}, and
 * {@code install} for {@code waggle install-gpu}.
 */
@NullMarked
package org.waggle.driver.cli;

import org.jspecify.annotations.NullMarked;
