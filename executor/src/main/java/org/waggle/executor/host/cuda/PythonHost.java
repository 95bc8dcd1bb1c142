package org.waggle.executor.host.cuda;

import java.util.List;

/**
 * Names the Python interpreters of a Spark application. The driver module, which knows Spark, provides this service.
 */
public interface PythonHost {
    /** Returns program names or paths, in order of preference. They need not exist on this machine. */
    List<String> interpreters();
}
