package org.waggle.service.call;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.driver.dataset.layout.NamedSplits;
import org.waggle.driver.dataset.reader.JsonColumns;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.driver.table.ExampleTokens;
import org.waggle.driver.table.FileRows;
import org.waggle.driver.table.TableRewards;

/** Datasets: their splits, columns, files and tokens. */
record TableCalls(Caller caller) {
    /** Returns the names of the splits to train on, of those to hold out, and of the test splits. */
    List<List<String>> splits(List<String> names) {
        NamedSplits splits = new NamedSplits(names);
        return List.of(splits.train(), splits.heldOut(), splits.tests());
    }

    double meanReward(
            Dataset<Row> table, String reward, String prediction, String input, String label, String tokenizer) {
        return new TableRewards(reward, prediction, input, label, tokenizer).mean(table);
    }

    /** Returns the rows of files that declare their types, or null for other files. */
    @Nullable
    Dataset<Row> typed(String path, String splits) {
        FileRows files = new FileRows(caller.spark(), path, FileRows.Splits.valueOf(splits));
        return files.isTable() ? files.withNotes(files.table()) : null;
    }

    /** Returns the rows of one Parquet file on the driver's disk, which Spark reads in their order. */
    Dataset<Row> uploaded(String file, String schema) {
        Path readable = DriverFiles.of(caller.spark()).readable(caller.path(file));
        return caller.spark()
                .read()
                .schema((StructType) DataType.fromJson(schema))
                .parquet(LiteralPaths.glob(readable));
    }

    Dataset<Row> json(String path, String prompts, String splits) {
        return new FileRows(caller.spark(), path, FileRows.Splits.valueOf(splits)).json(prompts);
    }

    Dataset<Row> withNotes(String path, String splits, Dataset<Row> rows) {
        return new FileRows(caller.spark(), path, FileRows.Splits.valueOf(splits)).withNotes(rows);
    }

    Dataset<Row> restored(Dataset<Row> rows) {
        return JsonColumns.restored(rows);
    }

    /** Opens {@link ExampleTokens}, and returns its EOS token. */
    String openTokenizer(
            String handle,
            String source,
            String eosToken,
            String chatTemplate,
            Map<String, String> columns,
            Map<String, Boolean> rules) {
        ExampleTokens tokens =
                new ExampleTokens(caller.spark(), source, eosToken, chatTemplate, columns, ExampleTokens.rules(rules));
        caller.handles().put(handle, tokens);
        return tokens.eosToken();
    }

    String tokenize(String handle, String dataset, long first, JsonNode rows) {
        return caller.handles().get(handle, ExampleTokens.class).of(dataset, first, rows);
    }
}
