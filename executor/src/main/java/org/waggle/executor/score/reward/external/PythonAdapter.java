package org.waggle.executor.score.reward.external;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.waggle.common.architecture.Script;
import org.waggle.common.storage.Json;
import org.waggle.executor.call.python.PythonCalls;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.WorkerMessages;
import org.waggle.executor.call.python.WorkerProgram;

/**
 * A plugin's own calling convention for the user's Python code. Its script runs in the worker and defines
 * {@code call(function, arguments)}, which returns a dict. An open adapter has a worker process to itself, so
 * concurrent tasks run in parallel, and the script may keep state between calls.
 */
public final class PythonAdapter implements AutoCloseable {
    private static final Set<Integer> BUSY_SLOTS = ConcurrentHashMap.newKeySet();

    private final Script script;
    private final AdaptedPython component;
    private final WorkerProgram program;
    private final int slot;

    /**
     * Reserves a Python worker. Its process starts on the first call, unless a closed adapter's process can be reused.
     */
    public PythonAdapter(Script script, AdaptedPython component, PythonProgram program) {
        this.script = script;
        this.component = component;
        this.program = program.worker();
        int free = 0;
        while (!BUSY_SLOTS.add(free)) {
            free++;
        }
        this.slot = free;
    }

    /**
     * Calls the script.
     *
     * @param arguments converted to JSON
     * @throws org.waggle.common.failure.RunException if the code raises an exception, exits or exceeds its time limit
     */
    public JsonNode call(Object arguments) {
        ObjectNode request = WorkerMessages.request("adapter")
                .put("source", script.source())
                .put("function", component.function())
                .set("arguments", Json.tree(arguments));
        String name = "function " + component.function() + PythonCode.origin(component.file());
        PythonCalls calls = PythonCalls.of(program.run(), List.of(program.file(), program.executable(), slot));
        return WorkerMessages.checked(
                name, calls.call(name, () -> program.start(name), request.toString(), component.timeoutSeconds()));
    }

    @Override
    public void close() {
        BUSY_SLOTS.remove(slot);
    }
}
