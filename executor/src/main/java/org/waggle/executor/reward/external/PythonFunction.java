package org.waggle.executor.reward.external;

/**
 * A reward implemented as a Python function. The function's signature determines whether it can score media outputs,
 * such as images, or only text.
 */
public interface PythonFunction {
    /**
     * Loads the function, and validates that it takes the outputs of a model that does not generate text.
     *
     * @throws org.waggle.common.failure.RunException if it cannot be loaded, or takes only text
     */
    void requireOutputs();
}
