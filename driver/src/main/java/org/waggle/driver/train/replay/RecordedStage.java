package org.waggle.driver.train.replay;

import static org.apache.spark.sql.functions.col;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.api.java.JavaRDD;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.storage.LiteralPaths;
import org.waggle.driver.spark.Transfers;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.GroupAssignment;
import org.waggle.driver.train.stage.ScoreStage;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.executor.prompt.task.Epochs;
import scala.Tuple2;

/** Loads a step's groups from recorded completions, replacing the rollout and scoring stages. */
public record RecordedStage(RunContext context, RecordedSamples samples) {
    /**
     * Returns a step's groups, persisted until closed. The recorded groups repeat, reshuffled for each epoch.
     *
     * @param step the global step, used in the group ids
     * @param first the index of the first group, counted across epochs
     * @param count the number of groups
     */
    public Scored run(int step, long first, int count) {
        Epochs order = new Epochs(samples.groups(), context.seed().at("recorded"));
        SortedMap<Long, List<Integer>> wanted = new TreeMap<>();
        for (int ordinal = 0; ordinal < count; ordinal++) {
            wanted.computeIfAbsent(order.problemAt(first + ordinal), place -> new ArrayList<>())
                    .add(ordinal);
        }
        GroupAssignment assignment = GroupAssignment.of(
                IntStream.range(0, count)
                        .mapToObj(ordinal -> new GroupId(step, 0, ordinal))
                        .toList(),
                context.lanes().count());
        JavaRDD<Row> rows = SparkSession.builder()
                .getOrCreate()
                .read()
                .parquet(LiteralPaths.glob(new Path(samples.folder())))
                .where(col(RecordedSamples.PLACE).isInCollection(wanted.keySet()))
                .toJavaRDD();
        JavaRDD<Tuple2<Integer, ArrowBatch>> parts = rows.mapPartitions(part -> {
            List<ScoredGroup> drawn = new ArrayList<>();
            part.forEachRemaining(row -> wanted.getOrDefault(
                            row.getLong(row.fieldIndex(RecordedSamples.PLACE)), List.of())
                    .forEach(ordinal -> drawn.add(new RecordedRow(row).group(new GroupId(step, 0, ordinal)))));
            return ScoreStage.byTask(drawn, assignment);
        });
        JavaRDD<ArrowBatch> groups = Transfers.persist(ScoreStage.joined(parts, assignment), context.storage());
        return new Scored(groups, ScoreStage.summaries(groups), List.of(), () -> {});
    }
}
