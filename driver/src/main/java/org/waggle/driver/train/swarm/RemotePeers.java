package org.waggle.driver.train.swarm;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.spark.api.java.JavaRDD;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;
import org.waggle.common.swarm.DrawResult;
import org.waggle.common.swarm.Identity;
import org.waggle.common.swarm.Member;
import org.waggle.common.swarm.PeerFolder;
import org.waggle.common.swarm.PeerFolder.Settled;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.rollout.Exchange.Run;
import org.waggle.driver.train.rollout.NodeDecisions;
import org.waggle.driver.train.rollout.StepMetrics;
import org.waggle.driver.train.stage.ScoreStage.Scored;
import org.waggle.driver.train.swarm.ExchangeStage.Report;
import org.waggle.driver.train.swarm.ExchangeStage.Taken;
import org.waggle.driver.train.swarm.OfferStage.Offered;

/**
 * Peers in other jobs, reached through a shared folder. The driver holds the signing key, so it publishes and fetches
 * the groups, one node at a time. Only text passes through it, bounded by the recipe's limits.
 */
final class RemotePeers implements Peers {
    private final Meet meet;
    private final OfferStage stage;
    private final List<PeerFolder> folders;
    private final PublishedColumns columns;
    private final Consumer<String> log;
    private List<DrawResult> round = List.of();

    private RemotePeers(Meet meet, RunContext context, List<PeerFolder> folders, Consumer<String> log) {
        this.meet = meet;
        this.stage = new OfferStage(context);
        this.columns = PublishedColumns.of(context);
        this.folders = folders;
        this.log = log;
    }

    /**
     * Joins a swarm with every node of a run.
     *
     * @param run its folder stores the record of the fetched groups
     */
    static RemotePeers join(RunContext context, Meet meet, Run run) {
        Identity identity = Identity.in(Path.of(meet.identity()));
        Storage storage = HadoopSettings.storage(context.spark());
        List<PeerFolder> folders = context.each(node -> PeerFolder.open(
                        storage,
                        meet,
                        member(context, run.folder(), identity, node),
                        tasks(context, node),
                        run.folder().exchange(),
                        InstantSource.system())
                .after(run.finished()));
        run.log()
                .accept("Joined the swarm in %s with the key %s"
                        .formatted(meet.path(), identity.key().fingerprint()));
        return new RemotePeers(meet, context, folders, run.log());
    }

    private static Member member(RunContext context, RunFolder folder, Identity identity, int node) {
        NodeRecipe recipe = context.nodeRecipes().get(node);
        return new Member(
                identity,
                context.names().get(node),
                folder.root().getName(),
                "%,d parameters".formatted(context.specs().get(node).parameters()),
                kind(recipe.task()),
                String.join(", ", recipe.rewards().keySet()));
    }

    /**
     * Returns the tasks that verify the problems a node receives from peers, keyed by task type. They are the node's
     * training task and, if it has the same type, the evaluation task, so that held-out problems are rejected.
     */
    private static Map<String, List<Task>> tasks(RunContext context, int node) {
        Task own = context.nodeRecipes().get(node).task();
        Task evaluated = context.recipe().task();
        List<Task> asked = new ArrayList<>(List.of(new GuardedVerifier(context.task(node))));
        if (!evaluated.equals(own) && kind(evaluated).equals(kind(own))) {
            asked.add(new GuardedVerifier(context.task()));
        }
        return Map.of(kind(own), asked);
    }

    /** Returns the name that identifies a task's type across jobs. */
    private static String kind(Task task) {
        return task.getClass().getSimpleName();
    }

    @Override
    public JavaRDD<Offered> offers(NodeDecisions decisions, Sharing sharing, Scored drawn) {
        int step = decisions.step().number();
        List<List<SharedGroup>> own = stage.shared(sharing.publishLogp(), drawn.batches());
        List<DrawResult> found = new ArrayList<>();
        for (int node = 0; node < folders.size(); node++) {
            folders.get(node).publish(step, columns.only(own.get(node))).forEach(log);
        }
        for (int node = 0; node < folders.size(); node++) {
            found.add(
                    decisions.receives(node)
                            ? folders.get(node).draw(step, decisions.exchangeSeed(node), meet.limit())
                            : DrawResult.NONE);
        }
        round = List.copyOf(found);
        return stage.brought(found.stream().map(RemotePeers::groups).toList());
    }

    /** Returns the fetched groups, with each sender's name prefixed by its peer to make it unique across jobs. */
    private static List<SharedGroup> groups(DrawResult drawn) {
        return drawn.groups().stream()
                .map(taken -> taken.group()
                        .from(taken.source().peer() + "/" + taken.group().sender()))
                .toList();
    }

    @Override
    public Map<String, Double> settle(NodeDecisions decisions, Scored drawn, Taken taken) {
        Map<String, Double> numbers = new TreeMap<>();
        for (Report report : taken.reports()) {
            if (decisions.receives(report.node())) {
                double reward = StepMetrics.reward(NodeDecisions.of(report.node(), drawn.summaries()));
                Settled settled = folders.get(report.node())
                        .settle(
                                decisions.step().number(),
                                round.get(report.node()),
                                new DrawResult.Use(report.examined(), report.rejected(), report.taken(), reward));
                settled.lines().forEach(log);
                count(numbers, settled);
            }
        }
        return numbers;
    }

    private static void count(Map<String, Double> numbers, Settled settled) {
        settled.rejected()
                .forEach((reason, count) ->
                        numbers.merge(SwarmMetrics.REJECTED + reason.label(), (double) count, Double::sum));
        numbers.merge("exchange/duplicates", (double) settled.duplicates(), Double::sum);
        numbers.merge("exchange/muted", (double) settled.muted(), Double::sum);
        numbers.merge("exchange/listings", (double) settled.cost().listings(), Double::sum);
        numbers.merge("exchange/files", (double) settled.cost().files(), Double::sum);
        numbers.merge("exchange/bytes_read", (double) settled.cost().bytes(), Double::sum);
    }

    @Override
    public void close() {
        folders.forEach(PeerFolder::close);
    }
}
