package org.waggle.explore.nap;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Seed;
import org.waggle.common.spi.Job;
import org.waggle.executor.engine.loaded.TensorRows;
import org.waggle.explore.nap.CandidatePoints.Evaluation;
import org.waggle.explore.nap.Loss.Example;
import org.waggle.explore.nap.Optimizer.Decision;
import org.waggle.explore.nap.Optimizer.Mode;
import org.waggle.explore.nap.Optimizer.Problem;
import org.waggle.explore.network.MiniBatches;
import org.waggle.explore.network.Trainable;

/** A running {@link Nap}. Episodes are Spark tasks, and updates run on the driver. */
final class MetaTraining implements Job.Session {
    private static final int EPISODES_PER_BATCH = 8;
    private static final double CLIP_NORM = 0.5;

    /**
     * The checkpointed state.
     *
     * @param sources the function's values, [source tasks][candidates]; empty before the first step
     */
    record State(Trainable network, double[][] sources) {}

    /** One training episode: a source task's scaled objective value at each candidate point, and the episode's seed. */
    private record Practice(double[] table, Seed seed) implements Serializable {}

    private final Nap settings;
    private final Seed seed;
    private final CandidatePoints candidates;
    private final NeuralProcess process;
    private State state;

    MetaTraining(Nap settings, Job.Start start) {
        this.settings = settings;
        this.seed = start.seed();
        double[][] points =
                CandidatePoints.hypercube(settings.candidates(), settings.dimensions(), seed.at("candidates"));
        this.candidates = new CandidatePoints(settings.function(), points);
        this.process = NeuralProcess.of(settings.model(), points, settings.budget());
        this.state = start.state(State.class)
                .orElseGet(() -> new State(process.network().initial(seed.at("network")), new double[0][]));
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public Job.Report step(int step, Job.Tasks tasks) {
        List<Evaluation> rows = new ArrayList<>();
        if (step == 1) {
            rows.addAll(candidates.evaluateAll("source", 0, settings.sourceTasks(), tasks));
            state = new State(state.network(), candidates.tables(rows));
        }
        Scale scale = Scale.of(state.sources());
        Map<String, Double> metrics = new TreeMap<>();
        metrics.put("reward/mean", train(scale, tasks, seed.at("training").at(step)));
        if (step == settings.steps()) {
            List<Evaluation> found = optimizeTargets(scale, tasks);
            rows.addAll(found);
            double[] best = MiniBatches.of(found, settings.budget()).stream()
                    .mapToDouble(task ->
                            task.stream().mapToDouble(Evaluation::value).max().orElseThrow())
                    .toArray();
            metrics.put("eval/target/best-value", Moments.of(best).mean());
            if (settings.regret()) {
                List<Evaluation> all = candidates.evaluateAll("regret", settings.sourceTasks(), best.length, tasks);
                rows.addAll(all);
                metrics.put("eval/target/log-regret", meanLogRegret(candidates.tables(all), best));
            }
        }
        return new Job.Report(metrics, state.network().updates(), rows);
    }

    private double meanLogRegret(double[][] tables, double[] best) {
        return IntStream.range(0, best.length)
                .mapToDouble(i ->
                        Loss.logRegret(tables[i], best[i], settings.training().minRegret()))
                .average()
                .orElseThrow();
    }

    private Optimizer optimizer() {
        return new Optimizer(process, state.network().weights(), settings.acquisition());
    }

    /** Runs one PPO iteration, and returns the mean reward of its episodes' last decisions. */
    private double train(Scale scale, Job.Tasks tasks, Seed own) {
        List<Practice> practices = IntStream.range(0, settings.training().episodes())
                .mapToObj(own::at)
                .map(episode -> new Practice(
                        scale.apply(state.sources()[(int) episode.at("task").below(settings.sourceTasks())]), episode))
                .toList();
        List<List<Decision>> episodes = practice(practices, optimizer(), tasks);
        Loss loss = new Loss(process, settings.training(), settings.acquisition() == Nap.Acquisition.LEARNED);
        List<Example> examples = new ArrayList<>();
        double[] best = new double[episodes.size()];
        for (int i = 0; i < episodes.size(); i++) {
            double[] table = practices.get(i).table();
            examples.addAll(loss.examples(episodes.get(i), table));
            best[i] = episodes.get(i).stream()
                    .mapToDouble(decision -> table[decision.point()])
                    .max()
                    .orElseThrow();
        }
        List<Example> shuffled = MiniBatches.shuffled(Loss.standardized(examples), own.at("order"));
        MiniBatches.of(shuffled, settings.training().batchSize()).forEach(batch -> update(loss, batch));
        return -meanLogRegret(practices.stream().map(Practice::table).toArray(double[][]::new), best);
    }

    private static List<List<Decision>> practice(List<Practice> practices, Optimizer optimizer, Job.Tasks tasks) {
        return tasks.map(
                MiniBatches.of(practices, EPISODES_PER_BATCH),
                batches -> batches.stream()
                        .map(batch -> batch.stream()
                                .map(each -> new Problem(point -> each.table()[point], each.seed()))
                                .toList())
                        .flatMap(problems -> optimizer.run(problems, Mode.EXPLORE).stream())
                        .toList());
    }

    private void update(Loss loss, List<Example> batch) {
        List<TensorRows> inputs = process.inputs(
                batch.stream().map(example -> example.decision().before()).toList());
        float[] gradient = process.network()
                .gradient(state.network().weights(), inputs, outputs -> loss.derivatives(batch, outputs));
        state = new State(
                state.network().descend(gradient, settings.training().learningRate(), CLIP_NORM), state.sources());
    }

    private List<Evaluation> optimizeTargets(Scale scale, Job.Tasks tasks) {
        int first = settings.sourceTasks();
        return tasks.map(
                IntStream.range(first, first + settings.targetTasks()).boxed().toList(),
                new Targets(candidates, optimizer(), scale, seed.at("target")));
    }

    /**
     * Optimizes each target task separately, and evaluates the black-box function only at the points that the optimizer
     * chooses.
     */
    private record Targets(CandidatePoints candidates, Optimizer optimizer, Scale scale, Seed seed)
            implements Job.Work<Integer, Evaluation> {
        @Override
        public List<Evaluation> apply(List<Integer> targets) {
            return targets.stream().flatMap(task -> optimize(task).stream()).toList();
        }

        private List<Evaluation> optimize(int task) {
            List<Evaluation> calls = new ArrayList<>();
            IntToDoubleFunction values = point -> {
                Evaluation call = candidates.evaluate("target", task, calls.size(), point);
                calls.add(call);
                return scale.apply(call.value());
            };
            optimizer.run(List.of(new Problem(values, seed.at(task))), Mode.GREEDY);
            return calls;
        }
    }
}
