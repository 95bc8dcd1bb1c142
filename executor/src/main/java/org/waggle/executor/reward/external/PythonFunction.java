package org.waggle.executor.reward.external;

/** A reward that is a Python function, whose signature shows which models it can score. */
public interface PythonFunction {
    /**
     * Loads the function, and validates that it takes the outputs of a model that does not generate text.
     *
     * @throws org.waggle.common.failure.RunException if it cannot be loaded, or takes only text
     */
    void requireOutputs();
}
