package org.waggle.driver.report.track;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.recipe.resolve.CompletionLimits;
import org.waggle.common.spi.TrackedModel.Signature;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.driver.spark.Release;
import org.waggle.executor.engine.TextShape;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;

/** Derives the columns that batch inference reads from those that a model was trained on. */
final class ModelSignatures {
    /** The parts of a prompt that the loader of an MLflow model also builds without Waggle. */
    private static final Set<String> PORTABLE =
            Set.of(RowTask.SYSTEM, RowTask.TOOLS, RowTask.TEMPLATE_VARIABLES, RowTask.CONTEXT, RowTask.INPUT);

    private ModelSignatures() {}

    /** Returns a model's signature; empty unless it gives a row a completion or a single score. */
    static Optional<Signature> of(InferenceModel model) {
        boolean scores = model.spec().isClassifier();
        if (!(model.spec().shape() instanceof TextShape) || (scores && !model.hasSingleScore())) {
            return Optional.empty();
        }
        List<String> stop = Optional.ofNullable(model.limits())
                .filter(limits -> !limits.ofEpisodes())
                .map(CompletionLimits::stop)
                .filter(own -> !own.isEmpty())
                .orElseGet(model::stopStrings);
        Signature own = of(model.columns(), model.extract().keySet(), scores, stop);
        boolean hasOwnScore =
                model.spec().isEncoder() || (scores && model.spec().text().values() > 1);
        return Optional.of(new Signature(
                own.required(), own.optional(), scores, stop, own.release(), own.needsWaggle() || hasOwnScore));
    }

    static Signature of(Map<String, String> roles, Set<String> extracted, boolean scores, List<String> stop) {
        List<String> prompt = ColumnTemplate.paths(
                roles.getOrDefault(RowTask.PROMPT, roles.getOrDefault(RowTask.MESSAGES, RowTask.PROMPT)));
        List<String> required = new ArrayList<>(prompt);
        required.removeIf(path -> path.contains("."));
        Map<String, String> parts = new TreeMap<>(InferenceRows.STANDARD_PARTS);
        parts.putAll(InferenceRows.promptInputs(roles));
        if (scores) {
            required.add(RowTask.COMPLETION);
        }
        List<String> optional = Stream.concat(
                        Stream.of(prompt), parts.values().stream().map(ColumnTemplate::paths))
                .flatMap(Collection::stream)
                .flatMap(ModelSignatures::holders)
                .distinct()
                .filter(column -> !required.contains(column))
                .toList();
        boolean needsWaggle =
                roles.keySet().stream().anyMatch(role -> RowTask.isPromptPart(role) && !PORTABLE.contains(role))
                        || extracted.stream().anyMatch(role -> isInput(role, roles, scores));
        return new Signature(required, optional, scores, stop, Release.CURRENT.version(), needsWaggle);
    }

    /** Returns whether inference reads a role's column, and so applies the role's {@code extract} expression. */
    private static boolean isInput(String role, Map<String, String> roles, boolean scores) {
        return role.equals(RowTask.PROMPT)
                || role.equals(RowTask.MESSAGES)
                || RowTask.isPromptPart(role)
                || (scores && RowTask.COMPLETION.equals(roles.get(role)));
    }

    /** Returns the columns that may hold a path: a dot either selects a field or is part of a name. */
    private static Stream<String> holders(String path) {
        return IntStream.rangeClosed(1, path.length())
                .filter(end -> end == path.length() || path.charAt(end) == '.')
                .mapToObj(end -> path.substring(0, end));
    }
}
