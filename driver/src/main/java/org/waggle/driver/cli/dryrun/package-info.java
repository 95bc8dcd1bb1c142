/** The dry run of {@code waggle check}: the training plan, the data and trial episodes. */
@NullMarked
package org.waggle.driver.cli.dryrun;

import org.jspecify.annotations.NullMarked;
