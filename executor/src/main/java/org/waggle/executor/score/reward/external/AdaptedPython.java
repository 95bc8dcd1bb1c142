package org.waggle.executor.score.reward.external;

import java.util.List;
import org.waggle.common.spi.Component;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.call.python.PythonComponent;
import org.waggle.executor.call.python.WorkerProgram;

/** A part of a {@link org.waggle.common.spi.Job} that calls the user's Python code through a {@link PythonAdapter}. */
public interface AdaptedPython extends PythonComponent {
    /** Returns the name of the function or class in the file. */
    String function();

    @Override
    default List<String> entryPoints() {
        return List.of(function());
    }

    /** Returns a component of the same extension point that runs {@code program}, the code that a run has stored. */
    Component bind(PythonProgram program);

    /** Returns the Python code from the user's file rather than from a run's stored copy, for use outside a run. */
    default PythonProgram program() {
        return new PythonProgram(WorkerProgram.of(this, PythonCode.read(file())));
    }
}
