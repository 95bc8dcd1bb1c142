/** Commands that read a run folder: its model, report, rollouts and consistency. */
@NullMarked
package org.waggle.driver.cli.results;

import org.jspecify.annotations.NullMarked;
