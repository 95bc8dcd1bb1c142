package org.waggle.driver.dataset;

import java.util.Map;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.HeldOut;

/** Builds dataset settings for tests. */
public final class Settings {
    private Settings() {}

    public static Dataset of(Map<String, String> columns) {
        return of(columns, Map.of());
    }

    public static Dataset of(Map<String, String> columns, Map<String, String> extract) {
        return new Dataset(
                "data.jsonl",
                DataFormat.JSONL,
                columns,
                extract,
                new HeldOut.Share(0.1),
                100,
                BadRowAction.REFUSE,
                BadRowAction.REFUSE);
    }
}
