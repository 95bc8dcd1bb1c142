/** Finds training rows that overlap with held-out prompts. */
@NullMarked
package org.waggle.driver.dataset.decontamination;

import org.jspecify.annotations.NullMarked;
