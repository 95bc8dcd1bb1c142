package org.waggle.driver.dataset.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.executor.tokenizer.LengthLimit;

/** Writes one split's rows of one snapshot partition to a file, with optional sequence packing. */
final class SplitFile implements AutoCloseable {

    private final ProblemFile file;
    private final @Nullable Packer packer;
    private final List<Problem> window = new ArrayList<>();
    private long examples;
    private long truncated;

    SplitFile(ProblemFile file, @Nullable Packer packer) {
        this.file = file;
        this.packer = packer;
    }

    void add(Problem row) throws IOException {
        truncated += LengthLimit.of(row).isPresent() ? 1 : 0;
        window.add(row);
        if (packer == null || window.size() == Packer.WINDOW) {
            flush();
        }
    }

    private void flush() throws IOException {
        for (Problem example : packer == null || window.isEmpty() ? window : packer.packed(window)) {
            file.write(example);
            examples++;
        }
        window.clear();
    }

    /** Finishes the file, and describes it as a row of {@link BucketFiles#SUMMARY_SCHEMA}. */
    Row finish(RowStatus status, long rows) throws IOException {
        flush();
        return RowFactory.create(
                status.name(), file.path().getName(), rows, file.finish(), "", "", null, examples, truncated);
    }

    @Override
    public void close() {
        file.close();
    }
}
