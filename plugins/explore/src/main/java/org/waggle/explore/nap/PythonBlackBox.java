package org.waggle.explore.nap;

import java.util.Map;
import org.waggle.common.architecture.Script;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Resource;
import org.waggle.executor.score.reward.external.AdaptedPython;
import org.waggle.executor.score.reward.external.PythonAdapter;
import org.waggle.executor.score.reward.external.PythonProgram;

/** A Python function, called once for each point. */
@Doc("A Python function f(x, task) of a list of numbers in [0, 1] and an integer. The run stores the code.")
public record PythonBlackBox(
        @Shorthand("(?s).*\\.py") @Resource(Resource.Kind.PYTHON) @Doc("A .py file on the driver.")
        String file,

        @Default("objective") @Doc("Name of the function.") String function,

        String executable,

        @Default("600") @Doc("Time limit of one call in seconds, imports included.")
        int timeoutSeconds)
        implements BlackBox, AdaptedPython {
    private static final Script ADAPTER = Script.of(PythonBlackBox.class, "function_adapter.py");

    /** Validates the settings without reading the file. */
    public PythonBlackBox {
        Check.that(file.endsWith(".py"), "file", file, "must be a .py file");
        Check.that(timeoutSeconds >= 1, "timeout-seconds", timeoutSeconds, "must be >= 1");
    }

    @Override
    public BlackBox bind(PythonProgram program) {
        return new Bound(this, program);
    }

    @Override
    public double value(double[] x, int task) {
        return bind(program()).value(x, task);
    }

    private record Bound(PythonBlackBox spec, PythonProgram program) implements BlackBox {
        @Override
        public void prepare() {
            try (PythonAdapter python = new PythonAdapter(ADAPTER, spec, program)) {
                python.call(Map.of());
            }
        }

        @Override
        public double value(double[] x, int task) {
            try (PythonAdapter python = new PythonAdapter(ADAPTER, spec, program)) {
                return python.call(Map.of("x", x, "task", task)).path("value").asDouble();
            }
        }
    }
}
