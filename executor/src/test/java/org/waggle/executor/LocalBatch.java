package org.waggle.executor;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Quantile;
import org.waggle.common.data.ScoredGroup;
import org.waggle.executor.learn.advantage.MappableBatch;
import org.waggle.executor.learn.gradient.TokenCounter;

/** A batch whose groups are all in memory. */
public record LocalBatch(List<ScoredGroup> scored, Map<GroupId, Set<Integer>> trained) implements MappableBatch {
    /** Creates a batch with no completion selected for training. */
    public LocalBatch(List<ScoredGroup> scored) {
        this(scored, Map.of());
    }

    @Override
    public List<GroupSummary> groups() {
        return scored.stream().map(ScoredGroup::summary).toList();
    }

    @Override
    public double entropyQuantile(double share) {
        return quantile(share, new TokenCounter.Entropies());
    }

    @Override
    public double trainedQuantile(double share, TokenValues values) {
        return quantile(share, new TokenCounter.Trained(values, trained));
    }

    @Override
    public Moments tokenMoments(TokenValues values) {
        return scored.stream().map(group -> TokenCounter.moments(group, values)).reduce(Moments.NONE, Moments::and);
    }

    @Override
    public <T> List<T> map(Statistic<T> statistic) {
        return scored.stream().map(statistic::of).toList();
    }

    private double quantile(double share, TokenCounter counter) {
        return new Quantile(share).of(halves -> {
            SortedMap<Integer, Long> counts = new TreeMap<>();
            scored.forEach(group -> counter.count(group, halves, counts));
            return counts;
        });
    }
}
