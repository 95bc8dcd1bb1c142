package org.waggle.driver.dataset.snapshot;

import java.util.ArrayList;
import java.util.List;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Split;
import org.waggle.driver.dataset.validation.DataRules;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.RowStatus;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.Truncation;

/**
 * Describes what the length limits did to a dataset.
 *
 * @param summaries rows of {@link BucketFiles#SUMMARY_SCHEMA}
 */
record LengthSummary(RowTask settings, RequiredColumns required, ModelSpec model, List<Row> summaries) {

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        addSplit(lines, RowStatus.TRAIN, Split.TRAIN, "training");
        addSplit(lines, RowStatus.HELD_OUT, Split.HELD_OUT, "held-out");
        if (sum(RowStatus.TOO_LONG, BucketFiles.ROWS) + sum(RowStatus.UNTRAINED, BucketFiles.ROWS) > 0
                || (sum(RowStatus.TRAIN, BucketFiles.ROWS) > 0 && sum(RowStatus.TRAIN, BucketFiles.EXAMPLES) == 0)) {
            lines.add(SnapshotManifest.LENGTH_LIMITS
                    + DataRules.of(settings, required, model).lengthLimits());
        }
        return lines;
    }

    private void addSplit(List<String> lines, RowStatus status, Split split, String name) {
        long rows = sum(status, BucketFiles.ROWS);
        long truncated = sum(status, BucketFiles.TRUNCATED);
        boolean isPacked = required.reply() && settings.preprocessing().packingOf(split) != Packing.NONE;
        if (truncated > 0) {
            String end = settings.truncate() == Truncation.KEEP_END && !isPacked ? "last" : "first";
            lines.add("truncated: %,d of %,d %s rows, to their %s %,d tokens%s"
                    .formatted(
                            truncated,
                            rows,
                            name,
                            end,
                            settings.maxTokensWithin(model.text().maxPositions()),
                            partLimits()));
        }
        if (isPacked && rows > 0) {
            lines.add("packed: %,d %s rows into %,d examples of at most %,d tokens"
                    .formatted(rows, name, sum(status, BucketFiles.EXAMPLES), settings.maxTokens()));
        }
    }

    private String partLimits() {
        if (!(settings.preprocessing() instanceof Preprocessing.Trl rules)) {
            return "";
        }
        int prompt = rules.maxPromptTokens();
        int completion = rules.maxCompletionTokens();
        return (prompt > 0 ? " and the last %,d of their prompt".formatted(prompt) : "")
                + (completion > 0 ? " and the first %,d of each completion".formatted(completion) : "");
    }

    private long sum(RowStatus status, String column) {
        return summaries.stream()
                .filter(row -> status.name().equals(row.getAs(BucketFiles.STATUS)))
                .mapToLong(row -> row.<Long>getAs(column))
                .sum();
    }
}
