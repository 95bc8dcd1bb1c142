package org.waggle.driver.train.stage;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.ScoredGroupCodec;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Pick;
import org.waggle.common.data.Quantile;
import org.waggle.common.data.ScoredGroup;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.learn.advantage.MappableBatch;
import org.waggle.executor.learn.gradient.TokenCounter;

/**
 * One node's scored groups, distributed over the executors. A quantile takes two Spark jobs, each counting values by
 * one half of their 32 bits. So a task returns at most 2 × 65,536 counts, however many tokens there are.
 *
 * @param groups the node's group summaries, sorted by id
 * @param picks the completions selected for training, for all nodes
 * @param scored Arrow batches of the scored groups of all nodes
 */
record ScoredBatch(int node, List<GroupSummary> groups, List<Pick> picks, JavaRDD<ArrowBatch> scored)
        implements MappableBatch {
    @Override
    public double entropyQuantile(double share) {
        return quantile(share, new TokenCounter.Entropies());
    }

    @Override
    public double trainedQuantile(double share, TokenValues values) {
        Map<GroupId, Set<Integer>> trained = new TreeMap<>();
        for (Pick pick : picks) {
            Set<Integer> samples = trained.computeIfAbsent(pick.group(), group -> new TreeSet<>());
            IntStream.of(pick.samples()).forEach(samples::add);
        }
        return quantile(share, new TokenCounter.Trained(values, trained));
    }

    @Override
    public Moments tokenMoments(TokenValues values) {
        return map(group -> TokenCounter.moments(group, values)).stream().reduce(Moments.NONE, Moments::and);
    }

    @Override
    public <T> List<T> map(Statistic<T> statistic) {
        int own = node;
        SortedMap<GroupId, T> all = new TreeMap<>();
        Transfers.collect(scored.map(batch -> statistics(batch, own, statistic)))
                .forEach(part -> all.putAll(part));
        return List.copyOf(all.values());
    }

    private static <T> TreeMap<GroupId, T> statistics(ArrowBatch batch, int node, Statistic<T> statistic) {
        TreeMap<GroupId, T> statistics = new TreeMap<>();
        for (ScoredGroup group : ScoredGroupCodec.decode(batch)) {
            if (group.group().id().node() == node) {
                statistics.put(group.group().id(), statistic.of(group));
            }
        }
        return statistics;
    }

    private double quantile(double share, TokenCounter counter) {
        int own = node;
        return new Quantile(share)
                .of(halves -> Transfers.collect(scored.map(batch -> counts(batch, own, counter, halves))).stream()
                        .reduce(new TreeMap<>(), Quantile::sum));
    }

    private static SortedMap<Integer, Long> counts(
            ArrowBatch batch, int node, TokenCounter counter, Set<Integer> halves) {
        SortedMap<Integer, Long> counts = new TreeMap<>();
        for (ScoredGroup group : ScoredGroupCodec.decode(batch)) {
            if (group.group().id().node() == node) {
                counter.count(group, halves, counts);
            }
        }
        return counts;
    }
}
