/**
 * Reads the images that a row's prompt shows, from a column or from content parts, and adds them to its problem.
 *
 * <p>The columns for rewards keep references to the images, which the Python worker turns into Pillow images. Column
 * detection always finds the role {@code prompt_images}, and {@code RunResolutionContext} removes it for models that
 * read no images.
 */
@NullMarked
package org.waggle.driver.dataset.image;

import org.jspecify.annotations.NullMarked;
