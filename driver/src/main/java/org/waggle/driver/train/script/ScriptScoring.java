package org.waggle.driver.train.script;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.arrow.ArrowBatch;
import org.waggle.common.arrow.GroupCodec;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.common.storage.Json;
import org.waggle.driver.spark.Transfers;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.reward.external.ScriptScores;
import org.waggle.executor.score.reward.external.TrlCall;
import org.waggle.executor.score.reward.external.TrlReward;

/**
 * Has the script score a batch before the executors do. One job collects the functions' arguments on the driver, and
 * the scoring tasks then get the results as a table. No task calls the script, so retries cannot call it twice.
 *
 * @param attempt changes with each rollback
 */
public record ScriptScoring(ScriptChannel script, String attempt) {
    /**
     * Returns the workers of a sampling round, with the script's results in place of its functions.
     *
     * @param workers each node's, [nodes]
     * @param groups Arrow batches of groups
     */
    public List<ScoreWorker> training(List<ScoreWorker> workers, JavaRDD<ArrowBatch> groups) {
        List<ChannelWorker> nodes = workers.stream().map(ScoreWorker::channels).toList();
        List<ChannelWorker> answered = answered(nodes, groups, "training");
        return IntStream.range(0, workers.size())
                .mapToObj(node ->
                        new ScoreWorker(answered.get(node), workers.get(node).composer()))
                .toList();
    }

    /** As {@link #training}, for held-out problems, which all nodes score with the same rewards. */
    public ChannelWorker evaluation(ChannelWorker channels, JavaRDD<ArrowBatch> groups) {
        return answered(List.of(channels), groups, "evaluation").get(0);
    }

    private List<ChannelWorker> answered(List<ChannelWorker> workers, JavaRDD<ArrowBatch> groups, String purpose) {
        List<Functions> functions = workers.stream()
                .map(worker -> new Functions(script.served(worker.rewards()), worker.context()))
                .toList();
        if (functions.stream().allMatch(own -> own.calls().isEmpty())) {
            return workers;
        }
        JavaRDD<Arguments> ofGroups = groups.flatMap(batch -> GroupCodec.decode(batch).stream()
                .flatMap(group ->
                        functions.get(owner(group.id(), functions.size())).arguments(group))
                .iterator());
        List<Arguments> all = Transfers.collectSorted(ofGroups, Comparator.comparing(Arguments::group));
        List<ChannelWorker> answered = new ArrayList<>();
        for (ChannelWorker worker : workers) {
            int index = answered.size();
            List<Arguments> own = all.stream()
                    .filter(arguments -> owner(arguments.group(), workers.size()) == index)
                    .toList();
            answered.add(withResults(worker, own, purpose));
        }
        return answered;
    }

    /** A single worker scores the groups of all nodes. */
    private static int owner(GroupId group, int workers) {
        return workers == 1 ? 0 : group.node();
    }

    private ChannelWorker withResults(ChannelWorker worker, List<Arguments> batch, String purpose) {
        SortedMap<String, TrlCall> served = script.served(worker.rewards());
        JsonNode answer = batch.isEmpty() ? Json.tree(Map.of()) : ask(worker, served, batch, purpose);
        SortedMap<String, Reward> rewards = new TreeMap<>(worker.rewards());
        served.forEach((channel, call) -> {
            Map<GroupId, ScriptScores.Result> results = new TreeMap<>();
            for (int i = 0; i < batch.size(); i++) {
                results.put(
                        batch.get(i).group(),
                        new ScriptScores.Result(
                                batch.get(i).digest(),
                                answer.path(channel).path(i).toString()));
            }
            rewards.put(channel, new ScriptScores(call, results));
        });
        return worker.with(rewards);
    }

    /** The answer has a list for each channel, with a worker's response for each group. */
    private JsonNode ask(ChannelWorker worker, Map<String, TrlCall> served, List<Arguments> batch, String purpose) {
        Map<String, TrlReward.Messages> forms = new TreeMap<>();
        served.forEach((channel, call) -> forms.put(channel, call.reward().messages()));
        String call = "{\"purpose\":\"%s\",\"drops_failures\":%b,\"forms\":%s,\"groups\":[%s]}"
                .formatted(
                        purpose,
                        worker.whenFailed() != FailedReward.STOP,
                        Json.line(forms),
                        batch.stream().map(Arguments::json).collect(Collectors.joining(",")));
        return script.answered().of(attempt, batch.get(0).group().step(), call, () -> script.ask(call));
    }

    /**
     * What the script's functions receive of one group.
     *
     * @param digest identifies the completions
     * @param json a worker's request for each form of messages that a function takes
     */
    private record Arguments(GroupId group, long digest, String json) implements Serializable {}

    /** The script's functions among one worker's rewards, by channel. */
    private record Functions(SortedMap<String, TrlCall> calls, StepContext context) implements Serializable {
        /** Leaves out failed episodes, which no reward sees. */
        Stream<Arguments> arguments(Group group) {
            List<Completion> intact = group.completions().stream()
                    .filter(completion -> !completion.extra().containsKey(Completion.EPISODE_FAILURE))
                    .toList();
            if (intact.isEmpty() || calls.isEmpty()) {
                return Stream.empty();
            }
            Group shown = group.with(intact);
            StepContext own = context.with(group.id().under(context.seed().at("reward")));
            Map<TrlReward.Messages, JsonNode> requests = new TreeMap<>();
            calls.values()
                    .forEach(call ->
                            requests.computeIfAbsent(call.reward().messages(), form -> call.request(shown, own)));
            return Stream.of(new Arguments(group.id(), ScriptScores.digest(shown), Json.line(requests)));
        }
    }
}
