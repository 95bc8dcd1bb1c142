package org.waggle.service.run;

import java.util.List;
import java.util.Optional;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.status.RunState;
import org.waggle.driver.observe.status.Submission;

/** A run as it was before a job resumed it. Unless the job has made it longer, it stays finished however that ends. */
record FinishedRun(Path folder, Submission submission, List<RecipeValues.Value> lengths) {

    /** Returns the run in a folder, if it is recorded as finished. */
    static Optional<FinishedRun> in(Storage storage, Path folder) {
        if (!Submission.isIn(storage, folder) || !storage.exists(new RunFolder(folder).recipe())) {
            return Optional.empty();
        }
        return Optional.of(Submission.read(storage, folder))
                .filter(submission -> submission.state() == RunState.FINISHED)
                .map(submission -> new FinishedRun(folder, submission, lengthsIn(storage, folder)));
    }

    boolean hasSameLength(Storage storage) {
        return lengths.equals(lengthsIn(storage, folder));
    }

    /** Corrected code changes the stored recipe too, but leaves no step to be done. */
    private static List<RecipeValues.Value> lengthsIn(Storage storage, Path folder) {
        return RecipeValues.in(new RunFolder(folder).readRecipe(storage)).stream()
                .filter(value -> value.key().endsWith(".steps") || value.key().endsWith(".passes"))
                .toList();
    }
}
