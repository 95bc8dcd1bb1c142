package org.waggle.executor.call.python;

import java.util.Optional;
import java.util.stream.Stream;
import org.waggle.common.storage.UserEnvironment;

/** Finds the Python interpreter that a user has chosen. */
public final class PythonExecutable {
    /** The interpreter where none is chosen. */
    public static final String DEFAULT = "python3";

    private PythonExecutable() {}

    /** Returns the first of these settings that is not blank, or else the variable {@code PYSPARK_PYTHON}. */
    public static Optional<String> configured(String... settings) {
        String variable = UserEnvironment.current().variables().getOrDefault("PYSPARK_PYTHON", "");
        return Stream.concat(Stream.of(settings), Stream.of(variable))
                .filter(name -> !name.isBlank())
                .findFirst();
    }
}
