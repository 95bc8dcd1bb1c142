package org.waggle.executor.score;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import org.waggle.common.data.Group;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.model.storage.ModelHost;

/**
 * Schedules the reward calls of one lane. A reward whose {@link Reward#concurrentGroups} is above 1 works ahead in the
 * background; every other reward is called for one group at a time, in order. Results are consumed by group and channel
 * name, so neither they nor the failure that stops a run depend on which call finishes first.
 */
final class ScoringQueue implements AutoCloseable {
    private static final ModelHost HOST = ModelHost.find();

    private final Map<Reward, ExecutorService> pools = new HashMap<>();

    private ScoringQueue() {}

    /**
     * Scores groups with all their channels and returns one result for each, in order.
     *
     * @param channels returns the channels of a group
     * @param finish makes the result of a group; called in order, on the caller's thread
     */
    static <R> List<R> score(
            List<Group> groups, Function<Group, ChannelWorker> channels, Function<ChannelScores, R> finish) {
        try (ScoringQueue queue = new ScoringQueue()) {
            List<Supplier<ChannelScores>> pending = groups.stream()
                    .map(group -> queue.add(channels.apply(group), group))
                    .toList();
            return pending.stream().map(Supplier::get).map(finish).toList();
        }
    }

    private Supplier<ChannelScores> add(ChannelWorker worker, Group group) {
        List<Supplier<ChannelScores>> calls = new ArrayList<>();
        worker.rewards()
                .forEach((name, reward) -> calls.add(schedule(reward, () -> worker.judge(name, reward, group))));
        return () ->
                ChannelScores.merge(group, calls.stream().map(Supplier::get).toList());
    }

    private Supplier<ChannelScores> schedule(Reward reward, Supplier<ChannelScores> call) {
        int threads = reward.concurrentGroups();
        if (threads <= 1) {
            return call;
        }
        Future<ChannelScores> started = pools.computeIfAbsent(reward, any -> Background.pool("waggle-score", threads))
                .submit(HOST.onCallersDevice(call::get));
        return () -> Background.await(started);
    }

    /** Cancels the calls that remain after a failure. */
    @Override
    public void close() {
        pools.values().forEach(ExecutorService::shutdownNow);
    }
}
