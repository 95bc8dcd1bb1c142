package org.waggle.executor.score.reward.external;

import java.io.Serializable;
import org.waggle.executor.call.python.WorkerProgram;

/** The user's code, as a job hands it to an {@link AdaptedPython} for its {@link PythonAdapter}. */
public record PythonProgram(WorkerProgram worker) implements Serializable {}
