package org.waggle.executor.model;

import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/** A component that loads a model by itself. The driver validates that model, and sends it to the executors. */
public interface ModelReader {
    /** Returns the model's folder or Hub id. */
    String model();

    /**
     * Validates the model against the component's settings, and downloads it if necessary.
     *
     * @throws RunException if it cannot be used
     */
    void validateModel(Storage storage);
}
