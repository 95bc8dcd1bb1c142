/** Runs and checkpoints jobs: algorithms with their own loop and no language model. */
@NullMarked
package org.waggle.driver.run.job;

import org.jspecify.annotations.NullMarked;
