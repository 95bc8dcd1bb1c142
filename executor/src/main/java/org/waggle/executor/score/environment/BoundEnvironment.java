package org.waggle.executor.score.environment;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.python.InstanceRelay;
import org.waggle.executor.call.python.PythonCalls;
import org.waggle.executor.call.python.ToolNotes;
import org.waggle.executor.call.python.WorkerProgram;
import org.waggle.executor.rollout.episode.EnvironmentReward;
import org.waggle.executor.score.reward.external.TrlCall;
import org.waggle.executor.score.reward.external.TrlReward;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * A Python environment with its code. Environment instances never leave their worker processes, so reward functions
 * that may read an instance run in the episode's JVM, before the scoring stage.
 *
 * @param rewards the rewards that will score the episodes
 * @param optionalColumns the task's optional columns
 */
record BoundEnvironment(
        PythonEnvironment spec, WorkerProgram program, Map<String, Reward> rewards, Set<String> optionalColumns)
        implements Environment {
    private static final String FACTORY_COLUMN = "environment";

    @Override
    public void prepare() {
        boolean hasReward = pool().prepare().path("has_reward").asBoolean();
        if (!hasReward && !Components.find(rewards, EnvironmentReward.class).isEmpty()) {
            throw RunException.input(
                    "Invalid reward: environment (the %s has no method get_reward; add one, or use another reward)",
                    spec);
        }
        liveRewards().forEach(TrlCall::isAsync);
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        ownRewards().forEach(reward -> pool().tieTo(reward.reward().function()));
        boolean keepsLists = Components.find(rewards, TrlCall.class).stream()
                .anyMatch(call -> call.reward().messages() != TrlReward.Messages.TEXT);
        return PythonEpisode.open(pool(), problem, group, sample, !liveRewards().isEmpty(), new ToolNotes(keepsLists));
    }

    List<Problem> withUnknownFactory(Stream<Problem> problems) {
        Set<String> seen = new HashSet<>();
        pool().prepare().path("factories").forEach(name -> seen.add(name.asText()));
        return seen.isEmpty()
                ? List.of()
                : problems.filter(problem -> seen.add(factoryName(problem))).toList();
    }

    /** Reads the column {@code environment} from the same sources as the worker, in the same order. */
    private static String factoryName(Problem problem) {
        JsonNode typed = ReservedExtra.json(problem, ReservedExtra.ROW).path("values");
        JsonNode columns = typed.has(FACTORY_COLUMN) ? typed : ReservedExtra.json(problem, ReservedExtra.COLUMNS);
        return columns.path(FACTORY_COLUMN).asText(problem.extra().getOrDefault(FACTORY_COLUMN, ""));
    }

    private WorkerPool pool() {
        PythonCalls first = program.calls();
        return first.pool(spec.definition(), WorkerPool.class, () -> new WorkerPool(spec, program, first));
    }

    @Override
    public List<Map<String, String>> annotate(Group group, List<Episode> episodes) {
        List<PythonEpisode> own =
                episodes.stream().map(PythonEpisode.class::cast).toList();
        List<Map<String, String>> extras = own.stream()
                .<Map<String, String>>map(
                        episode -> new TreeMap<>(episode.notes().extra()))
                .toList();
        Group noted = group.with(IntStream.range(0, own.size())
                .mapToObj(i -> withLists(group.completions().get(i), extras.get(i)))
                .toList());
        try (InstanceRelay loans = new InstanceRelay(own)) {
            for (TrlCall reward : ownRewards().filter(this::runsHere).toList()) {
                Seed seed =
                        own.get(0).groupSeed().at("reward").at(reward.reward().function());
                List<InstanceRelay.Instance> instances = getsInstances(reward) ? loans.instances() : List.of();
                List<Map<String, String>> results = reward.precomputed(noted, seed, optionalColumns, instances);
                for (int i = 0; i < own.size(); i++) {
                    extras.get(i).putAll(results.get(i));
                }
            }
            return extras;
        }
    }

    private static Completion withLists(Completion completion, Map<String, String> extra) {
        String lists = extra.get(ToolNotes.LISTS);
        return lists == null ? completion : completion.with(ToolNotes.LISTS, lists);
    }

    private List<TrlCall> liveRewards() {
        return ownRewards().filter(this::getsInstances).toList();
    }

    private boolean getsInstances(TrlCall reward) {
        return reward.isTrl() && !spec.factory().isEmpty();
    }

    /** The scoring stage may run on another executor, which has neither the instances nor the tools' variables. */
    private boolean runsHere(TrlCall reward) {
        return getsInstances(reward) || pool().tieTo(reward.reward().function());
    }

    private Stream<TrlCall> ownRewards() {
        return Components.find(rewards, TrlCall.class).stream()
                .filter(reward -> reward.program().sharesWorkerWith(program));
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public boolean takesSourceColumns() {
        return spec.takesSourceColumns();
    }
}
