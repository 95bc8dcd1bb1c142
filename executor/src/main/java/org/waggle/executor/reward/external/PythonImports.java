package org.waggle.executor.reward.external;

import java.util.List;
import java.util.function.Supplier;
import org.waggle.common.architecture.Script;

/**
 * Loads a component's Python code in a worker of its own, as a run would, but calls none of its functions. The methods
 * return a line that names the interpreter, and throw a {@code RunException} if it or an import fails.
 */
public final class PythonImports {
    private static final Script SCRIPT = Script.of(PythonImports.class, "interpreter_adapter.py");

    private PythonImports() {}

    /** Loads a reward that reads its own file. */
    public static String check(PythonReward reward) {
        return check(reward.file(), List.of(reward.function()), reward::start, reward.timeoutSeconds());
    }

    /** Loads code that a run stores. */
    public static String check(PythonComponent component, PythonProgram program) {
        String file = component.file();
        return check(file, component.entryPoints(), () -> program.start(file), component.timeoutSeconds());
    }

    private static String check(String file, List<String> names, Supplier<PythonProcess> start, int timeoutSeconds) {
        PythonCalls worker = new PythonCalls();
        try {
            String interpreter = "";
            for (String name : names) {
                String request = EpisodeCalls.request("adapter")
                        .put("source", SCRIPT.source())
                        .put("function", name)
                        .putNull("arguments")
                        .toString();
                String response = worker.call(file, start, request, timeoutSeconds);
                interpreter = RewardResponse.checked("import of %s from %s".formatted(name, file), response)
                        .path("interpreter")
                        .asText();
            }
            return "%s imports %s from %s".formatted(interpreter, String.join(", ", names), file);
        } finally {
            worker.stop();
        }
    }
}
