/** Prompts, images and points to train on. A problem's image is its completion, as in a dataset. */
@NullMarked
package org.waggle.flow.task;

import org.jspecify.annotations.NullMarked;
