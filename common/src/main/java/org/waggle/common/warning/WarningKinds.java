package org.waggle.common.warning;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The catalog of all kinds of warnings, from which the troubleshooting page is generated. */
public final class WarningKinds {
    /** The kinds by topic, in the order of the page. */
    public static final List<Topic> TOPICS = List.of(
            new Topic("Data", List.of(DataWarning.values())),
            new Topic("Tables and series", List.of(TableWarning.values())),
            new Topic("Models and inference", List.of(ModelWarning.values())),
            new Topic("Rewards and training", List.of(TrainingWarning.values())),
            new Topic("Recipes, hardware and storage", List.of(SetupWarning.values())),
            new Topic("Resuming", List.of(ResumeWarning.values())),
            new Topic("Python and Spark ML programs", List.of(ScriptWarning.values())));

    // Fails if two topics use the same name.
    private static final Map<String, WarningKind> BY_NAME = TOPICS.stream()
            .flatMap(topic -> topic.kinds().stream())
            .collect(Collectors.toUnmodifiableMap(WarningKind::id, Function.identity()));

    private WarningKinds() {}

    /** A section of the troubleshooting page. */
    public record Topic(String title, List<WarningKind> kinds) {}

    /** Finds a kind by its stable name. */
    public static Optional<WarningKind> named(String name) {
        return Optional.ofNullable(BY_NAME.get(name));
    }

    /** Returns the stable names of all kinds. */
    public static Set<String> names() {
        return BY_NAME.keySet();
    }
}
