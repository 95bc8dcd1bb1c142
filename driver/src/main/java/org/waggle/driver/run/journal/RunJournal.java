package org.waggle.driver.run.journal;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.waggle.common.checkpoint.LedgerEntry;
import org.waggle.common.checkpoint.Manifest;
import org.waggle.common.data.GroupSummary;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.AuxiliaryGeneration;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.storage.JsonLinesLog;
import org.waggle.common.warning.Warning;
import org.waggle.driver.observe.LatestMetrics;
import org.waggle.driver.observe.ResidentMemory;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.progress.ProgressDisplay;
import org.waggle.driver.observe.progress.RunConsole;
import org.waggle.driver.report.health.Hints;
import org.waggle.driver.report.track.Trackers;
import org.waggle.driver.spark.StageClock;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.StopSignal;
import org.waggle.driver.train.loop.Journal;
import org.waggle.driver.train.loop.Learner;
import org.waggle.driver.train.plan.ComponentStates;
import org.waggle.driver.train.plan.Experience;
import org.waggle.driver.train.plan.Lengths;
import org.waggle.driver.train.plan.Schedule;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.recovery.StateProtection;
import org.waggle.driver.train.rollout.StepMetrics;
import org.waggle.driver.train.script.ScriptChannel;
import org.waggle.driver.train.stage.GradientStage;

/** Records a run as it trains: metrics, hints, progress, evaluations and checkpoints. */
public final class RunJournal implements Journal {

    private static final double NANOS = 1e9;

    private final Recipe recipe;
    private final Recipe run;
    private final RunEvaluation evaluation;
    private final StageClock clock;
    private final JsonLinesLog log;
    private final ProgressDisplay display;
    private final RunConsole console;
    private final Trackers trackers;
    private final RunCheckpoints checkpoints;
    private final StateProtection protection;
    private final ResidentMemory memory;
    private final Hints hints;
    private final BestStepSelection selection;
    private final StopSignal stop;
    private final StepListener listener;
    private final List<MetricsLine> lines;
    private @Nullable Unsaved unsaved;
    private WeightedSums sums = new WeightedSums();
    private List<Long> versions = new ArrayList<>();
    private long started;
    private boolean finished;
    private Lengths lengths;

    /**
     * Creates a journal that continues after the metrics logged so far.
     *
     * @param recipe the part that is being trained
     * @param run the whole run
     * @param lines the metrics lines already written, possibly by an earlier driver
     */
    public RunJournal(Recipe recipe, Recipe run, Lengths lengths, Instruments instruments, List<MetricsLine> lines) {
        this.recipe = recipe;
        this.run = run;
        this.lengths = lengths;
        this.evaluation = instruments.evaluation();
        this.clock = instruments.clock();
        this.log = instruments.log();
        this.display = instruments.display();
        this.console = instruments.console();
        this.trackers = instruments.trackers();
        this.checkpoints = instruments.checkpoints();
        this.protection = instruments.protection();
        this.memory = instruments.memory();
        this.stop = instruments.stop();
        this.listener = instruments.listener();
        this.lines = new ArrayList<>(lines);
        this.hints = Hints.of(recipe);
        lines.forEach(hints::next);
        this.selection = new BestStepSelection(run);
        lines.forEach(selection::add);
    }

    /** The journal's measurement sources and outputs. */
    public record Instruments(
            RunEvaluation evaluation,
            StageClock clock,
            JsonLinesLog log,
            ProgressDisplay display,
            RunConsole console,
            Trackers trackers,
            RunCheckpoints checkpoints,
            StateProtection protection,
            ResidentMemory memory,
            StopSignal stop,
            StepListener listener) {}

    /** A finished step that has no checkpoint. */
    private record Unsaved(Step step, Policies policies, ComponentStates states, OptionalInt best) {}

    /** Saves the last finished step if it has no checkpoint yet. That step's training state must still be intact. */
    public void save() {
        save(UnaryOperator.identity());
    }

    private void save(UnaryOperator<Manifest> mark) {
        Unsaved last = unsaved;
        if (last != null) {
            stop.finish();
            checkpoints.publish(
                    mark.apply(checkpoints.draft(last.step(), last.policies(), last.states())), last.best(), lengths);
            unsaved = null;
            stop.release();
        }
    }

    /** Returns whether the listener or early stopping ended training at the latest step. */
    public boolean isFinished() {
        return finished;
    }

    /** Returns a view of all metrics lines of the run. */
    public List<MetricsLine> lines() {
        return Collections.unmodifiableList(lines);
    }

    /**
     * Checks the inference servers before the loop's first step, and takes the initial preview and evaluation if due.
     */
    public void start(Step first, Policies policies) {
        evaluation.start(first, policies);
        evaluation.before(first, policies, node()).ifPresent(display::showInitial);
    }

    @Override
    public void begin(Step step) {
        if (step.isEvaluated() && new AuxiliaryGeneration(recipe).evaluatesOnServers()) {
            // If the servers fail during the evaluation, this step is unfinished and its update has replaced the last
            // state.
            save(Manifest::forRecovery);
        }
        clock.read(step.number() - 1);
        protection.beginStep().ifPresent(display::printLine);
        started = System.nanoTime();
        sums = new WeightedSums();
        versions = new ArrayList<>();
    }

    @Override
    public void learned(Learner.Learned learned) {
        sums.add(learned.sums());
        versions.add(learned.policies().version());
    }

    @Override
    public void end(Step step, Experience experience, Policies policies) {
        stop.finish();
        NavigableMap<String, Double> numbers = new TreeMap<>(StepMetrics.of(step.phase(), experience.batch()));
        numbers.putAll(experience.numbers());
        sums.means().forEach(numbers::putIfAbsent);
        sums.maxima().forEach(numbers::putIfAbsent);
        timing(step, numbers, experience);
        numbers.put("completions/count", completions(experience));
        numbers.put(GradientStage.TOKENS, StepMetrics.tokensSoFar(lines, sums));
        numbers.putAll(memory.resident());
        StepMetrics.addLogged(experience.batch(), numbers);
        consumed(step, experience);
        Ending ending = new Ending(step, policies, experience, numbers);
        checkpoints.offer(step.number(), policies);
        listener.after(ending);
        ending.complete();
        stop.release();
        stop.check();
    }

    /**
     * The work at the end of a step. Evaluation and saving each happen at most once, even if both the step listener and
     * the recipe request them.
     */
    private final class Ending implements StepListener.Paused {
        private final Step step;
        private final Policies policies;
        private final ComponentStates states;
        private final Experience.Findings findings;
        private final Map<String, Double> numbers;
        private boolean evaluated;
        private boolean mustSave;
        private boolean written;

        Ending(Step step, Policies policies, Experience experience, Map<String, Double> numbers) {
            this.step = step;
            this.policies = policies;
            this.states = experience.states();
            this.findings = experience.findings();
            this.numbers = numbers;
        }

        @Override
        public Step step() {
            return step;
        }

        @Override
        public Map<String, Double> numbers() {
            return Collections.unmodifiableMap(numbers);
        }

        @Override
        public void evaluate() {
            if (!evaluated) {
                // A script that was interrupted calls no more rewards, but its step must still be saved.
                ScriptChannel script = evaluation.context().code().script();
                script.unlessClosed(() -> evaluation.after(step, policies)).ifPresent(numbers::putAll);
                evaluated = true;
            }
        }

        @Override
        public void save() {
            mustSave = true;
            complete();
        }

        @Override
        public void finish() {
            mustSave = true;
            finished = true;
        }

        void complete() {
            if (written) {
                return;
            }
            if (step.isEvaluated()) {
                evaluate();
            }
            protection.endStep(secondsSince(started), versions.size());
            selection.add(line());
            selection.requireMetrics();
            Optional<String> earlyStop = step.isLastOfPhase() ? Optional.empty() : selection.earlyStop();
            if (earlyStop.isPresent()) {
                endPhase();
            }
            OptionalInt best = selection.best();
            Optional<Manifest> checkpoint = draft(best);
            numbers.put("time/step", secondsSince(started));
            write(line(), findings);
            earlyStop.ifPresent(display::printLine);
            checkpoint.ifPresent(draft -> checkpoints.publish(draft, best, lengths));
            unsaved = checkpoint.isPresent()
                    ? null
                    : new Unsaved(step, withoutExpiringReference(step, policies), states, best);
            written = true;
        }

        private MetricsLine line() {
            return new MetricsLine(step.number(), step.phase().name(), node(), policies.version(), numbers, List.of());
        }

        /**
         * Ends the phase early at this step. The step's checkpoint records the decision, so it survives a killed
         * driver.
         */
        private void endPhase() {
            lengths = lengths.stoppedAt(step);
            evaluation.previews().after(new Schedule(run, lengths).at(step.number()), policies);
            finish();
        }

        /** Writes this step's checkpoint if one is due. It is published after the step's metrics are logged. */
        private Optional<Manifest> draft(OptionalInt best) {
            boolean isBest = best.isPresent() && best.getAsInt() == step.number();
            boolean isDue = step.isSaved(recipe.checkpoints().every());
            boolean isRegular = mustSave || isDue || isBest || stop.isRequested();
            if (!isRegular && !protection.needsCheckpoint()) {
                return Optional.empty();
            }
            long start = System.nanoTime();
            Manifest draft = checkpoints.draft(step, policies, states);
            numbers.put("time/checkpoint", secondsSince(start));
            protection.saved();
            return Optional.of(isRegular ? draft : draft.forRecovery());
        }
    }

    /**
     * Returns the policies without their reference policy if the next step refreshes that reference. The next step may
     * release the old reference and then fail, so it could no longer be saved. A resumed run repeats the refresh.
     */
    private static Policies withoutExpiringReference(Step step, Policies policies) {
        return step.phase().reference().isRefreshedAt(step.inPhase() + 1)
                ? policies.withReference(Optional.empty())
                : policies;
    }

    private String node() {
        SortedMap<String, NodeRecipe> nodes = recipe.allNodes();
        return nodes.size() == 1 ? nodes.firstKey() : MetricsLine.MEAN;
    }

    /** Adds the step's timing and throughput metrics, excluding evaluation and checkpointing. */
    private void timing(Step step, SortedMap<String, Double> numbers, Experience experience) {
        double seconds = secondsSince(started);
        StageClock.Reading reading = clock.read(step.number());
        reading.secondsByStage().forEach((stage, time) -> numbers.put("time/" + stage, time));
        numbers.put("time/driver", Math.max(0, seconds - reading.busySeconds()));
        numbers.put("driver/result_bytes", (double) reading.resultBytes());
        numbers.put("tokens_per_second", tokens(experience) / seconds);
        if (!experience.batch().isEmpty()) {
            numbers.put("selected_ratio", selected(experience));
        }
    }

    /** Returns the number of newly sampled completions, which is 0 when replaying recorded ones. */
    private static double completions(Experience experience) {
        return !experience.fresh()
                ? 0
                : experience.batch().stream()
                        .mapToInt(group -> group.samples().size())
                        .sum();
    }

    private static double tokens(Experience experience) {
        long trained = experience.plan().totals().stream()
                .mapToLong(total -> total.tokens())
                .sum();
        return experience.batch().isEmpty() ? trained : StepMetrics.tokens(experience.batch());
    }

    private static double selected(Experience experience) {
        double all = 0;
        double picked = 0;
        for (GroupSummary group : experience.batch()) {
            for (var sample : group.samples()) {
                all++;
                picked +=
                        experience.plan().updatesOf(group.id(), sample.sample()).isEmpty() ? 0 : 1;
            }
        }
        return picked / all;
    }

    private void consumed(Step step, Experience experience) {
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
                        .forEach(checkpoints.ledger()::add));
    }

    private void write(MetricsLine line, Experience.Findings findings) {
        List<Warning> begun = new ArrayList<>(hints.next(line));
        begun.addAll(findings.warnings());
        begun.addAll(trackers.drainWarnings());
        MetricsLine complete = line.withHints(begun.stream().map(Warning::text).toList());
        lines.add(complete);
        log.append(complete.toJson());
        trackers.show(complete);
        LatestMetrics.ofThisProcess().show(complete);
        display.show(complete);
        findings.lines().forEach(display::printLine);
        begun.forEach(warning ->
                display.printLine(console.record(warning, line.step()).line()));
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / NANOS;
    }
}
