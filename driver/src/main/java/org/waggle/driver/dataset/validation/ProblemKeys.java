package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.driver.dataset.unread.ColumnName;
import org.waggle.executor.call.python.PythonCode;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.environment.PythonEnvironment;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Selects the columns that tell an environment's problems apart. Ids, times and marks of splits would make every copy
 * of a question a new one, so they count only if the environment may read them, or if all rows are otherwise alike.
 */
public final class ProblemKeys implements Serializable {
    private static final long serialVersionUID = 1;

    private final RowTask settings;
    private final Environment environment;
    private final @Nullable PythonCode code;
    private final boolean areAlike;
    private final ConcurrentHashMap<String, Boolean> ignored = new ConcurrentHashMap<>();

    /** Reads a Python environment's code, which only the driver may have. */
    public ProblemKeys(RowTask settings, Environment environment) {
        this(settings, environment, codeOf(environment), false);
    }

    private ProblemKeys(RowTask settings, Environment environment, @Nullable PythonCode code, boolean areAlike) {
        this.settings = settings;
        this.environment = environment;
        this.code = code;
        this.areAlike = areAlike;
    }

    /**
     * Returns the keys for data in which these find only one problem. The environment then generates the problems, or
     * hands the id on, so a row without another column keeps its ids, times and marks.
     */
    public ProblemKeys ofAlikeRows() {
        return new ProblemKeys(settings, environment, code, true);
    }

    private static @Nullable PythonCode codeOf(Environment environment) {
        try {
            return environment instanceof PythonEnvironment python && python.buildsProblems()
                    ? PythonCode.read(python.file())
                    : null;
        } catch (RunException e) {
            // The environment reports this when it is loaded.
            return null;
        }
    }

    /** Returns those columns of a row as JSON. */
    String of(JsonNode row, Problem problem) {
        String all = problem.extra().getOrDefault(ReservedExtra.COLUMNS, row.toString());
        if (!environment.buildsProblems()
                || !(ReservedExtra.json(problem, ReservedExtra.COLUMNS) instanceof ObjectNode columns)) {
            return all;
        }
        List<String> others = columns.properties().stream()
                .map(Map.Entry::getKey)
                .filter(name -> ignored.computeIfAbsent(name, this::isIgnored))
                .toList();
        return others.isEmpty() || (areAlike && others.size() == columns.size())
                ? all
                : columns.remove(others).toString();
    }

    private boolean isIgnored(String column) {
        if (settings.columns().containsValue(column)) {
            return false;
        }
        if (code == null || !(environment instanceof PythonEnvironment python)) {
            return HeldOut.Marked.namesSplits(column)
                    || HeldOut.Marked.flaggedSplit(column).isPresent();
        }
        return (new HeldOut.Marked().readsColumn(column)
                        || ColumnName.of(column).isStamp())
                && !code.mayRead(python.factory(), column);
    }
}
