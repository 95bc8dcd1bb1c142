package org.waggle.driver.run.journal;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.checkpoint.RunFolder;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.NodeRecipe;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.warning.Log;
import org.waggle.driver.observe.metrics.CodeVersion;
import org.waggle.driver.observe.metrics.MetricsLine;
import org.waggle.driver.observe.metrics.ScoreChange;
import org.waggle.driver.run.session.RunPart;
import org.waggle.driver.run.session.Session;
import org.waggle.driver.spark.state.Policies;
import org.waggle.driver.train.context.RunContext;
import org.waggle.driver.train.phase.Validation;
import org.waggle.driver.train.plan.Step;
import org.waggle.driver.train.stage.heldout.EvaluationStage;
import org.waggle.driver.train.stage.heldout.Measurement;
import org.waggle.driver.train.stage.heldout.ValidationStage;
import org.waggle.driver.train.store.EvaluationTable;
import org.waggle.driver.train.store.EvaluationWriter;

/** Evaluates the policies during a run, stores their completions, and names the results as metrics. */
public record RunEvaluation(
        RunContext context, RunFolder folder, EvaluationStage evaluators, Previews previews, Log log) {
    private static final String EVAL = "eval/";
    private static final String NODE = "node/";
    private static final double NANOS = 1e9;

    /** Opens the evaluation of one part of a run. */
    public static RunEvaluation of(Recipe run, RunPart part, Session session, RunFolder folder, Log log) {
        return new RunEvaluation(
                session.context(),
                folder,
                new EvaluationStage(session.context(), () -> part.initialModels(run, session.storage())),
                new Previews(run, session.context(), session.storage(), folder),
                log);
    }

    /** Checks the inference servers before the loop's first step, and takes the initial preview if it is due. */
    void start(Step first, Policies policies) {
        evaluators.checkServers(policies);
        previews.before(first, policies);
    }

    /**
     * Evaluates the run's model if a step is its first, and the recipe asks for that. The result has a file of its own,
     * so that the metrics keep one line for each step, and it is no candidate for the best checkpoint.
     *
     * @param node the node's name in the metrics
     */
    Optional<MetricsLine> before(Step first, Policies policies, String node, CodeVersion version) {
        boolean isKnown = folder.isTrial() && previews.storage().exists(folder.initialMetrics());
        if (isKnown || !startsMainModel(previews.recipe(), first) || !isWantedBeforeTraining(previews.recipe())) {
            return Optional.empty();
        }
        long start = System.nanoTime();
        int finished = first.number() - 1;
        SortedMap<String, Double> numbers = new TreeMap<>();
        add(
                numbers,
                first,
                evaluators.run(finished, policies, table().replace(finished, ScoreChange.UNTRAINED)::write));
        validation(first).ifPresent(validation -> {
            context.describe("step %d · evaluate loss".formatted(finished));
            ValidationStage stage =
                    ValidationStage.beforePhase(context, policies, first.phase().reference());
            add(numbers, first, validation.during(stage));
        });
        if (numbers.isEmpty()) {
            return Optional.empty();
        }
        numbers.put(MetricsLine.INITIAL_SECONDS, (System.nanoTime() - start) / NANOS);
        version.mark(numbers, List.of());
        MetricsLine line =
                new MetricsLine(finished, first.phase().name(), node, policies.version(), numbers, List.of());
        previews.storage().replace(folder.initialMetrics(), (line.toJson() + "\n").getBytes(StandardCharsets.UTF_8));
        return Optional.of(line);
    }

    /**
     * The main model is the last one that generates, if any does. It is thus the same for a comparison's arms and for
     * the phases that they share, which may end with a reward model.
     */
    private static boolean startsMainModel(Recipe run, Step step) {
        String model = Stream.concat(
                        run.phases().stream(),
                        run.phases().stream().filter(phase -> phase.objective().trainsWriter()))
                .reduce((earlier, later) -> later)
                .orElseThrow()
                .model();
        return step.inPhase() == 1
                && run.phases().stream()
                        .filter(phase -> phase.model().equals(model))
                        .limit(1)
                        .anyMatch(phase -> phase.name().equals(step.phase().name()));
    }

    private static boolean isWantedBeforeTraining(Recipe run) {
        return switch (run.validation().beforeTraining()) {
            case AUTO ->
                run.phases().stream().anyMatch(PhaseRecipe::trains)
                        && run.phases().stream()
                                .anyMatch(phase -> !phase.evaluateEvery().equals(Interval.NEVER));
            case ALWAYS -> true;
            case NEVER -> false;
        };
    }

    private Optional<Validation> validation(Step step) {
        return Validation.of(
                context,
                previews.recipe(),
                step.phase(),
                () -> folder.dataOfPhase(step.phase().name()),
                log);
    }

    /** Returns the evaluation metrics of the policies that a step produced. */
    SortedMap<String, Double> after(Step step, Policies policies) {
        long start = System.nanoTime();
        SortedMap<String, Double> numbers = scores(step, policies);
        validation(step).ifPresent(validation -> {
            context.describe(step.stage("evaluate loss"));
            ValidationStage stage =
                    new ValidationStage(context, policies, step.phase().reference());
            add(numbers, step, step.isLastOfPhase() ? validation.atEnd(stage) : validation.during(stage));
        });
        previews.after(step, policies);
        numbers.put("time/evaluate", (System.nanoTime() - start) / NANOS);
        return numbers;
    }

    /** As {@link #after}, but returns only the evaluators' metrics. */
    SortedMap<String, Double> scores(Step step, Policies policies) {
        SortedMap<String, Double> numbers = new TreeMap<>();
        EvaluationWriter writer = table().replace(step.number(), step.phase().name());
        add(numbers, step, evaluators.run(step.number(), policies, writer::write));
        return numbers;
    }

    /** Returns the table that the evaluators' completions are written to. */
    EvaluationTable table() {
        return new EvaluationTable(previews.storage(), folder);
    }

    private void add(SortedMap<String, Double> numbers, Step step, List<SortedMap<String, Measurement>> nodes) {
        put(numbers, EVAL, Measurement.mean(trained(step, nodes)));
        List<String> names = context.names();
        for (int node = 0; node < names.size() && names.size() > 1; node++) {
            put(numbers, NODE + names.get(node) + "/" + EVAL, nodes.get(node));
        }
    }

    /**
     * Filters a list with one entry per swarm node down to the nodes that train in the step. Returns the whole list if
     * no node trains.
     */
    private <T> List<T> trained(Step step, List<T> ofNodes) {
        List<NodeRecipe> nodes = context.nodeRecipes();
        List<T> trained = IntStream.range(0, nodes.size())
                .filter(node -> nodes.get(node).trains(step.phase()))
                .mapToObj(ofNodes::get)
                .toList();
        return trained.isEmpty() ? ofNodes : trained;
    }

    private static void put(SortedMap<String, Double> numbers, String prefix, SortedMap<String, Measurement> measured) {
        measured.forEach((name, measurement) -> {
            numbers.put(prefix + name, measurement.mean());
            numbers.put(prefix + name + "_se", measurement.standardError());
        });
    }
}
