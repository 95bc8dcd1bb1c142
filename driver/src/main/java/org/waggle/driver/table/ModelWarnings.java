package org.waggle.driver.table;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.RunWarning;
import org.waggle.driver.observe.progress.RunWarnings;
import org.waggle.executor.model.RunFolders;

/**
 * The warnings of the run that trained a model. A saved model keeps their names and steps.
 *
 * @param source a run, a series, a model's folder or a Hub id
 */
public record ModelWarnings(Storage storage, String source) {
    /** Returns the warnings, oldest first; none for a model that was trained elsewhere. */
    public List<RunWarning> read() {
        return RunWarnings.read(storage, folder());
    }

    /** Stores their names with a saved model, in place of those of any model that the folder held before. */
    public void copyTo(Path model) {
        RunWarnings.saveNames(storage, new RunFolder(model), read());
    }

    private RunFolder folder() {
        RunFolders runs = new RunFolders(storage);
        return runs.isRun(source) ? runs.open(source) : new RunFolder(storage.qualified(source));
    }
}
