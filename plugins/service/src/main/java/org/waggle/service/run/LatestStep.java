package org.waggle.service.run;

import java.util.List;
import org.apache.hadoop.fs.Path;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.storage.Storage;
import org.waggle.driver.observe.metrics.MetricsLine;

/** The last step in a run's metrics, or 0, and its mean reward if it has one. */
record LatestStep(int step, @Nullable Double reward) {
    static LatestStep of(Storage storage, Path folder) {
        List<String> lines = JsonLinesLog.lines(storage, new RunFolder(folder).metrics());
        if (lines.isEmpty()) {
            return new LatestStep(0, null);
        }
        MetricsLine last = MetricsLine.parse(lines.get(lines.size() - 1));
        return new LatestStep(last.step(), last.numbers().get("reward/mean"));
    }
}
