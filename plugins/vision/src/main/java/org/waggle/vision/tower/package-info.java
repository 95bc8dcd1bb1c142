/**
 * Declares the weights and settings of image encoders for their scripts.
 *
 * <p>A script encodes one image's tiles in turn with libtorch's fused attention, so its memory grows linearly with a
 * tile's patches. Qwen's towers keep the patches as a grid, and attend to all windows of one size in one call.
 */
@NullMarked
package org.waggle.vision.tower;

import org.jspecify.annotations.NullMarked;
