package org.waggle.executor.model.architecture;

import java.util.List;
import org.waggle.common.architecture.Architecture;

/** A built-in architecture, which names its {@code model_type} and its transformers classes in its constructor. */
abstract class Family implements Architecture {
    private final String modelType;
    private final List<String> classes;

    Family(String modelType, String... classes) {
        this.modelType = modelType;
        this.classes = List.of(classes);
    }

    @Override
    public String modelType() {
        return modelType;
    }

    @Override
    public List<String> classes() {
        return classes;
    }
}
