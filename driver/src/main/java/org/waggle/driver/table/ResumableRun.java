package org.waggle.driver.table;

import java.util.ArrayList;
import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.Resumption;
import org.waggle.driver.run.input.CodeUse;
import org.waggle.driver.run.input.StoredCode;

/** What a script must know of a run to resume it with corrected functions. */
public record ResumableRun(String folder, List<Code> code) {

    /**
     * A {@link CodeUse}.
     *
     * @param archive the run's copy; empty if it has none
     */
    public record Code(String key, String channel, String file, List<String> functions, String archive) {}

    /**
     * Reads a run's recipe.
     *
     * @throws org.waggle.common.failure.RunException if the folder holds no run
     */
    public static ResumableRun of(Storage storage, String run) {
        RunFolder folder = RunFolder.open(storage, storage.qualified(run));
        List<Code> code = new ArrayList<>();
        for (CodeUse use : CodeUse.in(new Resumption(storage, folder, List.of()).recipe())) {
            Path copy = new StoredCode(storage, folder).path(use.file());
            String archive = storage.exists(copy) ? copy.toString() : "";
            code.add(new Code(use.key(), use.channel(), use.file(), use.functions(), archive));
        }
        return new ResumableRun(run, code);
    }
}
