/**
 * Checks a recipe's models, rewards and environment before the first step of every run, and where possible before its
 * folder is created. {@code cli.dryrun} also makes these checks, without starting a run.
 */
@NullMarked
package org.waggle.driver.run.preflight;

import org.jspecify.annotations.NullMarked;
