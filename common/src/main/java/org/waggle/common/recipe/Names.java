package org.waggle.common.recipe;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import org.apache.commons.text.similarity.LevenshteinDistance;
import org.waggle.common.data.Records;

/** Converts Java names to recipe names, and suggests spelling corrections. */
public final class Names {
    private Names() {}

    /** Returns an enum constant's spelling in recipes. */
    public static String of(Enum<?> constant) {
        return Records.kebab(constant.name());
    }

    /** Returns an extension point's display name, such as {@code advantage} for {@code AdvantageEstimator}. */
    public static String ofAxis(Class<?> axis) {
        return Records.kebab(axis.getSimpleName().replaceFirst("(Recipe|Estimator)$", ""));
    }

    /** Returns {@code did you mean X? known: X, Y, Z}, without the suggestion if no name is similar. */
    public static String choice(String given, Collection<String> known) {
        String list = known.isEmpty() ? "none is available" : "known: " + String.join(", ", known);
        return nearest(given, known).map(name -> "did you mean " + name + "? ").orElse("") + list;
    }

    /** Returns the known name closest to a misspelt one, if any is similar enough. */
    public static Optional<String> nearest(String given, Collection<String> known) {
        int tolerated = Math.min(3, Math.max(1, given.length() / 2));
        LevenshteinDistance distance = LevenshteinDistance.getDefaultInstance();
        return known.stream()
                .filter(name -> !name.startsWith("["))
                .filter(name -> distance.apply(given, name) <= tolerated)
                .min(Comparator.comparingInt((String name) -> distance.apply(given, name))
                        .thenComparing(Comparator.naturalOrder()));
    }
}
