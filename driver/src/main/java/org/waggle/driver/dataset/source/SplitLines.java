package org.waggle.driver.dataset.source;

import java.io.IOException;
import java.util.Arrays;
import org.apache.hadoop.io.Text;
import org.apache.hadoop.mapreduce.TaskAttemptID;
import org.apache.hadoop.mapreduce.lib.input.FileSplit;
import org.apache.hadoop.mapreduce.lib.input.LineRecordReader;
import org.apache.hadoop.mapreduce.task.TaskAttemptContextImpl;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.Storage;

/** The lines that begin in a part of a file. */
final class SplitLines implements DataRecord.Reader {
    private final LineRecordReader lines = new LineRecordReader();
    private final boolean isCounted;
    private long number;

    SplitLines(Storage storage, FilePart part) throws IOException {
        isCounted = part.isFirst();
        lines.initialize(
                new FileSplit(part.path(), part.start(), part.length(), new String[0]),
                new TaskAttemptContextImpl(storage.configuration(part.path()), new TaskAttemptID()));
    }

    @Override
    public @Nullable DataRecord next() throws IOException {
        if (!lines.nextKeyValue()) {
            return null;
        }
        number++;
        Text line = lines.getCurrentValue();
        return DataRecord.of(Arrays.copyOf(line.getBytes(), line.getLength()), isCounted ? number : 0);
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
