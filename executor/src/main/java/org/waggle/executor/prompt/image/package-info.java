/**
 * The images of prompts, and what a plugin provides so that a language model can read them. It decodes no image.
 *
 * <p>Image files travel with problems and training sequences, and a shuffle stores them once per prompt. An image's
 * positions are never trained or truncated. Rewards and tasks do not know the model, so a problem gets the model's
 * {@code ImageGrid} when its group or SFT example is built.
 */
@NullMarked
package org.waggle.executor.prompt.image;

import org.jspecify.annotations.NullMarked;
