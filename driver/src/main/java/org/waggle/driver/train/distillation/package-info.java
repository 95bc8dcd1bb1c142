/** Measures how far a policy is from its teacher, on completions that it samples for held-out prompts. */
@NullMarked
package org.waggle.driver.train.distillation;

import org.jspecify.annotations.NullMarked;
