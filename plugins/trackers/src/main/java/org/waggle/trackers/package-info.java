/** Built-in experiment trackers: TensorBoard, MLflow, and Weights and Biases. */
@NullMarked
package org.waggle.trackers;

import org.jspecify.annotations.NullMarked;
