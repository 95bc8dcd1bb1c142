package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Writes one split's rows of one snapshot partition to files whose names sort in order, with optional packing. */
final class SplitFiles implements AutoCloseable {
    /**
     * The text after which a file ends. A partition is sized by its compressed source, which may expand a thousand
     * times, and a file's writer and readers hold two values of each column for each row group.
     */
    static final long FILE_BYTES = 128L << 20;

    /** The subfolder with the prompts of packed training rows, which only {@link UnseenRows} reads. */
    private static final String UNPACKED = "unpacked";

    private final Storage storage;
    private final Path stem;
    private final RowStatus status;
    private final @Nullable Packer packer;
    private final @Nullable SplitFiles prompts;
    private final long fileBytes;
    private final List<Problem> window = new ArrayList<>();
    private final List<Row> summaries = new ArrayList<>();
    private RowGroupWriter file;
    private long rows;
    private long examples;
    private long truncated;

    /** Starts the first file, whose path is {@code stem} with an extension. */
    SplitFiles(Storage storage, Path stem, RowStatus status, @Nullable Packer packer, long fileBytes)
            throws IOException {
        this.storage = storage;
        this.stem = stem;
        this.status = status;
        this.packer = packer;
        this.fileBytes = fileBytes;
        this.file = create("");
        this.prompts = packer == null || status != RowStatus.TRAIN
                ? null
                : new SplitFiles(
                        storage,
                        new Path(new Path(stem.getParent(), UNPACKED), stem.getName()),
                        status,
                        null,
                        fileBytes);
    }

    /** Returns the files with the prompts of a snapshot's packed training rows. */
    static Stream<String> unpacked(Storage storage, Path snapshot) {
        return storage.list(new Path(snapshot, UNPACKED)).stream()
                .map(FileStatus::getPath)
                .filter(file -> file.getName().matches("train-.*\\.parquet"))
                .map(Path::toString);
    }

    private RowGroupWriter create(String suffix) throws IOException {
        return new RowGroupWriter(storage, new Path(stem.getParent(), stem.getName() + suffix + ".parquet"));
    }

    void add(Problem row) throws IOException {
        if (prompts != null) {
            Map<String, String> extra = new TreeMap<>(row.extra());
            extra.keySet().removeAll(Set.of(ReservedExtra.TOKENS, RowTask.COMPLETION));
            prompts.add(new Problem(row.id(), row.prompt(), row.chat(), "", extra));
        }
        rows++;
        truncated += LengthLimit.of(row).isPresent() ? 1 : 0;
        window.add(row);
        if (packer == null || window.size() == Packer.WINDOW) {
            flush();
        }
    }

    private void flush() throws IOException {
        for (Problem example : packer == null || window.isEmpty() ? window : packer.packed(window)) {
            if (file.decodedBytes() >= fileBytes) {
                finishFile();
                file.close();
                file = create("_%05d".formatted(summaries.size()));
            }
            file.write(example);
            examples++;
        }
        window.clear();
    }

    private void finishFile() throws IOException {
        summaries.add(RowFactory.create(
                status.name(), file.path().getName(), rows, file.finish(), "", "", null, examples, truncated));
        rows = 0;
        examples = 0;
        truncated = 0;
    }

    /**
     * Finishes the last file, and describes each as a row of {@link BucketFiles#SUMMARY_SCHEMA}. Only the totals of
     * their rows and truncated rows are exact.
     */
    List<Row> finish() throws IOException {
        if (prompts != null) {
            prompts.finish();
        }
        flush();
        finishFile();
        return summaries;
    }

    @Override
    public void close() {
        file.close();
        if (prompts != null) {
            prompts.close();
        }
    }
}
