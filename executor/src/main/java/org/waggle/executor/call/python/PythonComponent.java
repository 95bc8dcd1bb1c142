package org.waggle.executor.call.python;

import java.util.List;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;

/** A component whose Python code a run stores and sends to the executors. */
public interface PythonComponent {
    /** Returns the code's file as the recipe names it. */
    String file();

    /** Returns the Python interpreter; empty for the default. */
    @Default("''")
    @Doc("The Python interpreter; if empty, spark.pyspark.python, PYSPARK_PYTHON, the driver's Python or python3.")
    String executable();

    /** Returns the names of the Python functions and classes that the component uses; at least one. */
    List<String> entryPoints();

    /** Returns the time limit of one call, in seconds. */
    int timeoutSeconds();

    /**
     * Returns whether each executor reads the file itself, because this machine lacks it. By default that is an error.
     *
     * @param original where this machine would have the file
     */
    default boolean isLeftToExecutors(String original) {
        return false;
    }
}
