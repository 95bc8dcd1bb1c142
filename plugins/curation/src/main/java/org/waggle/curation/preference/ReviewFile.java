package org.waggle.curation.preference;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.spark.sql.functions.col;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.format.PairColumns;

/**
 * The pairs that people should label, as in the first stage of Skywork-Reward-V2 (arXiv:2507.01352): those whose label
 * the reward does not confirm. Its closest calls come first, since an automatic flip is least reliable there.
 *
 * @param limit most pairs to write; 0 writes no file
 */
record ReviewFile(int limit, PairColumns columns) {
    /**
     * Writes the pairs with their original labels, and without scores that would bias a reviewer.
     *
     * @param scored rows in the schema {@link Rows#SCORED}
     * @return a sentence for the summary; empty if no file is written
     */
    Optional<String> write(Dataset<Row> scored, Storage storage, Path folder) {
        if (limit == 0) {
            return Optional.empty();
        }
        // A verified pair's strength is NaN, which Spark orders above all numbers.
        Column strength = col(Rows.EVIDENCE + ".strength");
        List<Row> rows = scored.where(strength.leq(0))
                .orderBy(strength.desc(), col(Rows.COLUMNS))
                .takeAsList(limit);
        Path file = new Path(folder, "review.jsonl");
        storage.replace(
                file,
                rows.stream().map(this::line).collect(Collectors.joining()).getBytes(UTF_8));
        return Optional.of(String.format(
                Locale.ROOT,
                "Pairs to review: %,d, in %s. Swap chosen and rejected where they are wrong, and pass the result as --verified.",
                rows.size(),
                Storage.shown(file)));
    }

    private String line(Row scored) {
        ObjectNode row = Rows.parse(scored.getAs(Rows.COLUMNS));
        row.remove(PairWriter.COLUMN);
        PairWriter.relabel(columns, row, Decision.Action.KEPT);
        return row + "\n";
    }
}
