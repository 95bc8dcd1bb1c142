package org.waggle.executor.call.python;

import java.util.List;
import org.waggle.common.architecture.Script;

/**
 * Loads a component's Python code in a worker of its own, as a run would, but calls none of its functions. The methods
 * return a line that names the interpreter, and throw a {@code RunException} if it or an import fails.
 */
public final class PythonImports {
    private static final Script SCRIPT = Script.of(PythonImports.class, "interpreter_adapter.py");

    private PythonImports() {}

    /**
     * Loads a component's entry points in a new worker for {@code program}, and returns a line that names the Python
     * interpreter.
     */
    public static String check(PythonComponent component, WorkerProgram program) {
        String file = component.file();
        List<String> names = component.entryPoints();
        PythonCalls worker = new PythonCalls();
        try {
            String interpreter = "";
            for (String name : names) {
                String request = WorkerMessages.request("adapter")
                        .put("source", SCRIPT.source())
                        .put("function", name)
                        .putNull("arguments")
                        .toString();
                String response = worker.call(file, () -> program.start(file), request, component.timeoutSeconds());
                interpreter = WorkerMessages.checked("import of %s from %s".formatted(name, file), response)
                        .path("interpreter")
                        .asText();
            }
            return "%s imports %s from %s".formatted(interpreter, String.join(", ", names), file);
        } finally {
            worker.stop();
        }
    }
}
