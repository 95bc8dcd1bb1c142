/**
 * Lets multimodal language models read images, through their processors and frozen towers.
 *
 * <p>{@code TowerPlugin} maps each {@code model_type} to a class in {@code family}, which joins a {@code Processor}, a
 * {@code Normalization} and a {@code Tower}. Images are decoded and resized in Java, so their pixels do not depend on
 * the device.
 */
@NullMarked
package org.waggle.vision;

import org.jspecify.annotations.NullMarked;
