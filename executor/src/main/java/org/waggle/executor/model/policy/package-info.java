/**
 * Loaded policies on executors. Each version is opened once and shared by all lanes of a JVM.
 *
 * <p>Where text and media models differ, each has an implementation of {@code Modality}, and of the driver's
 * {@code DataRules}, {@code RunRules} and {@code MemoryRules}. {@code Modality.select} chooses between them. Features
 * that only text has call {@code ModelSpec.text()}, which rejects a media model.
 *
 * <p>{@code ImageTower} encodes images with the threads of a rollout lane, and on a CPU in float32. It keeps the
 * results in up to an eighth of the heap. A reference model uses its own tower with the policy's processor settings.
 */
@NullMarked
package org.waggle.executor.model.policy;

import org.jspecify.annotations.NullMarked;
