package org.waggle.curation.preference;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.function.MapPartitionsFunction;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.waggle.common.data.Group;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.driver.run.evaluation.TextScorer;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Scores the pairs of a partition, from {@link Rows#READ} to {@link Rows#SCORED}, in their order.
 *
 * @param rewards as {@link Criteria#rewards} lists them
 * @param obeysMarks whether validation and test rows stay unscored, since their labels must not come from a reward
 */
record PairScorer(PairReader reader, List<ScoreWorker> rewards, VerifiedBroadcast verified, boolean obeysMarks)
        implements MapPartitionsFunction<Row, Row> {
    private static final int MAIN = 0;
    private static final int GOLD = 1;
    private static final int JUDGE = 2;

    /** Rows that are scored together, so that a reward behind a server can take concurrent requests. */
    private static final int BATCH = 256;

    @Override
    public Iterator<Row> call(Iterator<Row> rows) {
        return Stream.generate(() -> nextBatch(rows))
                .takeWhile(batch -> !batch.isEmpty())
                .flatMap(batch -> scored(batch).stream())
                .iterator();
    }

    private static List<Row> nextBatch(Iterator<Row> rows) {
        List<Row> batch = new ArrayList<>();
        while (rows.hasNext() && batch.size() < BATCH) {
            batch.add(rows.next());
        }
        return batch;
    }

    private List<Row> scored(List<Row> rows) {
        Iterator<Row> scored =
                scoredPairs(rows.stream().filter(this::isScored).toList()).iterator();
        List<Row> all = new ArrayList<>();
        for (Row row : rows) {
            all.add(isScored(row) ? scored.next() : unscored(row));
        }
        return all;
    }

    private boolean isScored(Row row) {
        return Rows.isValid(row) && !isHeldOut(row) && !row.<Boolean>getAs(Rows.RESERVED);
    }

    private boolean isHeldOut(Row row) {
        return obeysMarks && reader.isMarked(row);
    }

    private Row unscored(Row row) {
        boolean isValid = Rows.isValid(row);
        Double label = isValid && isHeldOut(row)
                ? reader.preference(reader.problem(row)).probability()
                : null;
        return RowFactory.create(row.getAs(Rows.COLUMNS), isValid, row.getAs(Rows.FAILURE), null, label);
    }

    private List<Row> scoredPairs(List<Row> valid) {
        VerifiedPairs known = verified.value();
        List<Problem> pairs = valid.stream().map(reader::problem).toList();
        List<PairText> texts = pairs.stream().map(reader::text).toList();
        List<Double> labels = texts.stream().map(known::margin).toList();
        int count = pairs.size();
        List<Margin> main = margins(MAIN, count, i -> labels.get(i).isNaN(), pairs::get);
        List<Margin> gold = margins(
                GOLD, count, i -> labels.get(i).isNaN() && main.get(i).failure().isEmpty(), pairs::get);
        List<Margin> judge = margins(
                JUDGE,
                count,
                i -> !Double.isNaN(gold.get(i).value())
                        && ConsistencyRule.needsJudge(
                                main.get(i).value(), gold.get(i).value()),
                i -> FewShotJudge.showing(
                        pairs.get(i), known.examples(texts.get(i), main.get(i).value())));
        return IntStream.range(0, count)
                .mapToObj(i -> row(valid.get(i), pairs.get(i), main.get(i), gold.get(i), judge.get(i), labels.get(i)))
                .toList();
    }

    private Row row(Row row, Problem pair, Margin main, Margin gold, Margin judge, double label) {
        String failure = Stream.of(main, gold, judge)
                .map(Margin::failure)
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse(null);
        Evidence evidence = new Evidence(
                main.value(),
                main.deviation(),
                gold.value(),
                judge.value(),
                reader.preference(pair).probability(),
                label);
        return RowFactory.create(row.getAs(Rows.COLUMNS), true, failure, failure == null ? evidence.row() : null, null);
    }

    /**
     * Returns each pair's margin under one reward; {@code Margin.NONE} for pairs that are not wanted, or if that reward
     * is not configured.
     */
    private List<Margin> margins(int reward, int count, IntPredicate isWanted, IntFunction<Problem> pair) {
        if (reward >= rewards.size()) {
            return Collections.nCopies(count, Margin.NONE);
        }
        TextScorer scorer = new TextScorer(rewards.get(reward), text -> new int[0]);
        List<List<Group>> groups = IntStream.range(0, count)
                .mapToObj(i -> isWanted.test(i) ? groups(scorer, pair.apply(i)) : List.<Group>of())
                .toList();
        List<ScoredGroup> scored =
                scorer.rewards().score(groups.stream().flatMap(List::stream).toList());
        List<Margin> margins = new ArrayList<>();
        int from = 0;
        for (List<Group> own : groups) {
            margins.add(own.isEmpty() ? Margin.NONE : Margin.of(scored.subList(from, from + own.size())));
            from += own.size();
        }
        return margins;
    }

    /**
     * Returns a pair as one group, so that a judge can compare its completions. If either has reasoning or tool calls,
     * which are stored in the problem, each completion gets its own group.
     */
    private List<Group> groups(TextScorer scorer, Problem pair) {
        Preference texts = reader.preference(pair);
        // Seeds a reward by content, so that scores do not depend on partitions.
        int ordinal = (pair.id() + texts.chosen() + texts.rejected()).hashCode() & Integer.MAX_VALUE;
        if (Stream.of(ReservedExtra.CHOSEN, ReservedExtra.REJECTED).noneMatch(pair.extra()::containsKey)) {
            return List.of(scorer.group(ordinal, pair, List.of(texts.chosen(), texts.rejected()), Map.of()));
        }
        return List.of(
                scorer.group(
                        ordinal, ReservedExtra.side(pair, ReservedExtra.CHOSEN), List.of(texts.chosen()), Map.of()),
                scorer.group(
                        ordinal,
                        ReservedExtra.side(pair, ReservedExtra.REJECTED),
                        List.of(texts.rejected()),
                        Map.of()));
    }
}
