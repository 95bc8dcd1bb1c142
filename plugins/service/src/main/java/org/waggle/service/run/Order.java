package org.waggle.service.run;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.jspecify.annotations.Nullable;
import org.waggle.common.message.PythonWording;
import org.waggle.common.warning.Warning;
import org.waggle.driver.table.KeywordNames;

/**
 * The work that Python asks for.
 *
 * @param folder the run folder; for an evaluation, the trained model, or empty for the untrained one
 * @param isNumbered whether a number is appended to a folder that is taken
 * @param table the training data, unless the overrides name them
 * @param views further tables, by the names that the overrides use
 * @param wording the script's names for settings
 * @param warnings those that the script has raised and shown
 * @param channels the reward channels whose functions run in the script
 */
public record Order(
        Kind kind,
        Attendance attendance,
        String folder,
        boolean isNumbered,
        List<String> overrides,
        @Nullable Dataset<Row> table,
        Map<String, Dataset<Row>> views,
        @Nullable KeywordNames wording,
        List<Warning> warnings,
        List<String> channels) {
    /** What is to be done. */
    public enum Kind {
        TRAIN,
        RESUME,
        /** Resumes a run whose driver has died, perhaps on another machine. */
        RECOVER,
        EVALUATE
    }

    /** What the script does meanwhile. */
    public enum Attendance {
        /** It does not wait for the run. */
        NONE,
        WAITS,
        /** It asks for each step. */
        STEERS
    }

    static Order toRecover(String folder, List<String> overrides) {
        return new Order(
                Kind.RECOVER, Attendance.NONE, folder, false, overrides, null, Map.of(), null, List.of(), List.of());
    }

    PythonWording words(boolean isRemote) {
        KeywordNames names = wording == null ? new KeywordNames(Set.of(), "settings") : wording;
        return new PythonWording(names, names.settings(), isRemote);
    }

    boolean needsClient() {
        return attendance == Attendance.STEERS || !channels.isEmpty() || kind == Kind.EVALUATE;
    }
}
