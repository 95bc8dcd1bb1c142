package org.waggle.driver.run.journal;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.checkpoint.CheckpointStore;
import org.waggle.common.checkpoint.Lease;
import org.waggle.common.checkpoint.Ledger;
import org.waggle.common.checkpoint.LedgerEntry;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.storage.ChecksummedFile;
import org.waggle.common.storage.Storage;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.CheckpointStage;
import org.waggle.driver.train.store.OutputTable;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.executor.model.ModelFolder;

/** Writes, commits, prunes and restores a run's checkpoints, including the state stored with the weights. */
public final class RunCheckpoints {
    private static final String MOMENT_UPDATES = "moment_updates";
    private static final String REFERENCE = "reference";
    private static final String COMPONENTS = "components";
    private static final String LEARNED = "learned";

    private final RunContext context;
    private final RunFolder folder;
    private final Storage storage;
    private final CheckpointStore store;
    private final CheckpointStage stage;
    private final Ledger ledger;
    private final TrainedSteps steps;
    private final Lease lease;
    private final Set<Integer> lasting;

    /**
     * Opens a run's checkpoints.
     *
     * @param lasting steps whose checkpoints are never pruned, because their model is needed later
     */
    public RunCheckpoints(
            RunContext context,
            RunFolder folder,
            Storage storage,
            CheckpointStage stage,
            Lease lease,
            Set<Integer> lasting) {
        this.context = context;
        this.folder = folder;
        this.storage = storage;
        this.store = new CheckpointStore(storage, folder.checkpoints());
        this.stage = stage;
        this.ledger = new Ledger(storage, folder.ledger());
        this.steps = new TrainedSteps(context, folder, storage);
        this.lease = lease;
        this.lasting = Set.copyOf(lasting);
    }

    /** Adds a step's groups to the ledger. {@code versions} has the policy version after each of its updates. */
    void consumed(Step step, Experience experience, List<Long> versions) {
        experience
                .plan()
                .places()
                .forEach((group, places) -> places.stream()
                        .map(place -> new LedgerEntry(
                                group.node(),
                                group.toString(),
                                place.epoch(),
                                place.miniBatch(),
                                versions.get(place.update()),
                                step.number()))
                        .distinct()
                        .forEach(ledger::add));
    }

    /** Returns each node's model folder in a step's checkpoint. */
    public List<Path> models(int step) {
        return context.specs().stream()
                .map(spec -> new Path(store.folder(step), spec.name()))
                .toList();
    }

    /**
     * Writes a step's checkpoint, which stays invisible until it is published.
     *
     * @param states the component state for the next step
     */
    Manifest draft(Step step, Policies policies, ComponentStates states) {
        context.describe(step.stage("checkpoint"));
        lease.check();
        Path place = store.begin(step.number());
        List<ChecksummedFile> files = new ArrayList<>(stage.save(place, policies));
        context.specs()
                .forEach(spec -> ModelFolder.small(steps.recorded(spec, step.phase()))
                        .forEach((name, bytes) ->
                                files.add(store.write(step.number(), spec.name() + "/" + name, bytes))));
        ObjectNode state = state(step, policies, states);
        states.learned().forEach((key, bytes) -> {
            ObjectNode names = state.withObject("/" + LEARNED);
            String name = "learned-%d.bin".formatted(names.size());
            names.put(key, name);
            files.add(store.write(step.number(), name, bytes));
        });
        files.addAll(new SamplingPolicy(context).save(step, place, state));
        ledger.write(step.number());
        return new Manifest(
                Manifest.VERSION,
                folder.name(),
                step.number(),
                policies.version(),
                step.phase().name(),
                Instant.now().toString(),
                files,
                state);
    }

    /** Lets the run's script ask for the weights after a step. */
    public void offer(int step, Policies policies) {
        context.code().script().weights().offer(() -> {
            context.describe("step %d · weights".formatted(step));
            storage.delete(folder.currentWeights());
            return stage.saveModels(new Path(folder.currentWeights(), "step-" + step), policies)
                    .toString();
        });
    }

    /** Commits a checkpoint atomically, then prunes old checkpoints and rollouts. */
    void publish(Manifest draft, BestStepSelection selection, Lengths lengths) {
        ObjectNode state = draft.state().deepCopy();
        lengths.writeTo(state);
        // A step that was best only by today's rules may not have been saved, if an earlier release began the run.
        selection.result(draft.phase()).stream()
                .filter(step -> storage.exists(store.folder(step)))
                .forEach(step -> state.put(Manifest.RESULT, step));
        lease.check();
        store.commit(draft.withState(state));
        context.code().script().answered().forgetUpTo(draft.step());
        store.prune(context.recipe().checkpoints().keepLast(), Sets.union(selection.kept(), lasting));
        int kept = context.recipe().checkpoints().keepRollouts();
        if (kept > 0 && !draft.onlyForRecovery()) {
            RolloutTable table = new RolloutTable(storage, folder.rollouts());
            table.deleteUpTo(draft.step() - kept);
            new OutputTable(table).files().deleteUpTo(draft.step() - kept);
        }
    }

    private ObjectNode state(Step step, Policies policies, ComponentStates states) {
        ObjectNode state = JsonNodeFactory.instance.objectNode();
        state.put("seed", context.recipe().seed());
        state.put("next_problem", step.nextProblem());
        state.put(MOMENT_UPDATES, policies.momentUpdates());
        state.put(REFERENCE, policies.reference().isPresent());
        state.put("lease_epoch", lease.epoch());
        if (!states.numbers().isEmpty()) {
            state.set(COMPONENTS, states.json());
        }
        return state;
    }

    /**
     * Reads the state of the recipe's stateful components, such as allocators and learned rewards, from a checkpoint.
     */
    public ComponentStates states(Manifest manifest) {
        SortedMap<String, byte[]> learned = new TreeMap<>();
        Path place = store.folder(manifest.step());
        manifest.state()
                .path(LEARNED)
                .properties()
                .forEach(file -> learned.put(
                        file.getKey(),
                        storage.read(new Path(place, file.getValue().asText()))));
        return ComponentStates.parse(manifest.state().path(COMPONENTS)).with(learned);
    }

    /** Removes everything after a step from the run folder's ledger and checkpoints. */
    public void deleteAfter(int step) {
        lease.check();
        store.deleteAfter(step);
        ledger.deleteAfter(step);
    }

    /** Loads a checkpoint's training state, and deletes all later checkpoints and ledger entries. */
    public Policies restore(Manifest manifest) {
        deleteAfter(manifest.step());
        Policies policies = load(stage, store, manifest);
        new SamplingPolicy(context).restore(manifest, store.folder(manifest.step()));
        return policies;
    }

    /**
     * As {@link #restore}, but loads the weights of an earlier checkpoint, with fresh optimizer state.
     *
     * @param last the checkpoint that has ended a phase
     */
    public Policies restoreBest(Manifest last, Manifest best) {
        deleteAfter(last.step());
        context.specs().forEach(spec -> store.verify(best, spec.name()));
        return stage.loadWeights(store.folder(best.step()), last.updates());
    }

    /** Loads a checkpoint's policies. */
    static Policies load(CheckpointStage stage, CheckpointStore store, Manifest manifest) {
        Path place = store.folder(manifest.step());
        Policies policies = stage.load(
                place, manifest.updates(), manifest.state().path(MOMENT_UPDATES).asLong());
        return manifest.state().path(REFERENCE).asBoolean() ? stage.withReference(place, policies) : policies;
    }
}
