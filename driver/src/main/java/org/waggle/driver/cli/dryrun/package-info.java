/**
 * Shows what a recipe would do, for {@code waggle check}: its training plan, its data and trial episodes. It creates no
 * run. The checks that it shares with real runs are in {@code run.preflight}.
 */
@NullMarked
package org.waggle.driver.cli.dryrun;

import org.jspecify.annotations.NullMarked;
