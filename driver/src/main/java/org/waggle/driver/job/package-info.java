/** Runs and checkpoints jobs: algorithms with their own loop and no language model. */
@NullMarked
package org.waggle.driver.job;

import org.jspecify.annotations.NullMarked;
