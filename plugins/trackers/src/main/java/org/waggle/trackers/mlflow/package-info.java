/** Logging to an MLflow tracking server through its REST API. */
@NullMarked
package org.waggle.trackers.mlflow;

import org.jspecify.annotations.NullMarked;
