package org.waggle.executor.reward.external;

/** A component whose Python code a run stores and sends to the executors. */
public interface PythonComponent {
    /** Returns the code's file as the recipe names it. */
    String file();

    /** Returns the Python interpreter; empty for the default. */
    String executable();
}
