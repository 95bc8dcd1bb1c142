/** Commands that evaluate a model or a reward. */
@NullMarked
package org.waggle.driver.cli.evaluation;

import org.jspecify.annotations.NullMarked;
