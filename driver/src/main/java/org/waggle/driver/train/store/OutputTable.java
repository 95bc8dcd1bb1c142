package org.waggle.driver.train.store;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.hadoop.fs.Path;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.MessageTypeParser;
import org.waggle.common.data.Group;

/**
 * The table of completion outputs that are not text, one row each. It is stored next to the rollouts table, is also
 * partitioned by step, and joins that table on {@code group_id} and {@code sample}.
 *
 * @param rollouts the rollouts table
 */
public record OutputTable(RolloutTable rollouts) {
    /** Name of the table's folder and SQL view. */
    public static final String NAME = "outputs";

    static final MessageType SCHEMA = MessageTypeParser.parseMessageType("""
        message output {
          required binary group_id (STRING);
          required int32 sample;
          required binary media_type (STRING);
          required binary content;
        }
        """);

    /** Returns access to this table's files, which have the rollouts table's layout of one folder per step. */
    public RolloutTable files() {
        return new RolloutTable(rollouts.storage(), new Path(rollouts.root().getParent(), NAME));
    }

    /** Returns a Spark SQL query for all rows. Its result is empty if the run sampled only text. */
    public String query() {
        return files().steps().isEmpty()
                ? "SELECT '' AS group_id, 0 AS sample, '' AS media_type, X'' AS content, 0 AS step WHERE false"
                : files().select(SCHEMA);
    }

    /** Writes one task's file of a step, unless its groups have no outputs. */
    public void write(int step, int part, List<Group> groups) {
        List<Consumer<RowConsumer>> rows = new ArrayList<>();
        groups.forEach(group -> group.completions()
                .forEach(completion -> completion
                        .output()
                        .ifPresent(output -> rows.add(out ->
                                out.row(() -> out.text("group_id", group.id().toString())
                                        .integer("sample", completion.sample())
                                        .text("media_type", output.mediaType())
                                        .bytes("content", output.bytes()))))));
        ParquetRows.write(rollouts.storage(), files().part(step, part), SCHEMA, rows.iterator());
    }
}
