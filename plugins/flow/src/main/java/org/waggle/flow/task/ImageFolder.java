package org.waggle.flow.task;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.task.Epochs;
import org.waggle.executor.task.RowTask;

/**
 * Image files, as Hugging Face's {@code imagefolder} lays them out. They are read where they are, and must not change.
 */
@Doc("A folder of images. Prompts come from its metadata.jsonl (file_name and text), else from the names of its"
        + " subfolders.")
public record ImageFolder(
        @Doc("The folder, as a local path or Hadoop URI that every executor can read.")
        String path,

        @Default("text") @Doc("Key of the prompt in metadata.jsonl.")
        String promptKey,

        @Default("0.05") @Doc("Fraction of the images that is held out, in [0, 1).")
        double heldOut)
        implements ImageTask {
    /** Validates the keys, without reading the folder. */
    public ImageFolder {
        Check.that(!path.isBlank(), "path", "''", "must name a folder");
        Check.that(heldOut >= 0 && heldOut < 1, "held-out", heldOut, "must be in [0, 1)");
    }

    @Override
    public long size(Split split) {
        int all = entries().size();
        int held = (int) (all * heldOut);
        return split == Split.TRAIN ? all - held : held;
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        long training = size(Split.TRAIN);
        long place = split == Split.TRAIN ? new Epochs(training, seed.at("dataset")).place(index) : training + index;
        ImageListing.Entry entry = entries().get((int) place);
        Map<String, String> columns = new TreeMap<>(entry.columns());
        columns.put(RowTask.COMPLETION, entry.uri());
        String answer = columns.remove(RowTask.ANSWER);
        return new Problem(entry.name(), entry.prompt(), answer == null ? "" : answer, columns);
    }

    private List<ImageListing.Entry> entries() {
        return ImageListing.of(path, promptKey);
    }
}
