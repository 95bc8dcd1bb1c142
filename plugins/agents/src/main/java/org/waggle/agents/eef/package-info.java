/** Exploring Expert Failures: episodes that restart along an expert's trajectory, and the training data they yield. */
@NullMarked
package org.waggle.agents.eef;

import org.jspecify.annotations.NullMarked;
