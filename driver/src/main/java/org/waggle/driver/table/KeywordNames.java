package org.waggle.driver.table;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.waggle.common.recipe.Interval;
import org.waggle.common.recipe.resolve.Setting;

/**
 * Finds the keyword that sets a recipe key, by the table of common settings.
 *
 * @param keywords those that the caller has, with underscores
 * @param settings the keyword that takes any other recipe key
 * @param resuming the call that resumes a run, unless that is waggle.resume
 */
public record KeywordNames(
        Set<String> keywords, String settings, @Nullable String resuming)
        implements Function<String, Optional<String>> {
    // Other settings translate their values, so advice about a key's value would be wrong for the keyword.
    private static final Set<Class<?>> NUMBERS = Set.of(int.class, long.class, double.class, Interval.class);

    /** Returns the keyword for a key's path, or for its last part, such as {@code group-size}. */
    @Override
    public Optional<String> apply(String key) {
        List<String> path = List.of(key.split("\\.", -1));
        Optional<String> common = Setting.ALL.stream()
                .filter(setting -> NUMBERS.contains(setting.type()))
                .filter(setting -> setting.keys().stream().anyMatch(own -> isNamedBy(own, path)))
                .min(Comparator.comparingInt(setting -> setting.keys().size()))
                .flatMap(setting -> setting.names().stream()
                        .flatMap(name -> keyword(name).stream())
                        .findFirst());
        // TRL's configs have the keys of an objective as fields.
        return common.or(() -> keyword(key.replaceFirst("^objective\\.", "")));
    }

    /** A setting gives only the first and the last part of a key's path, and none for a phase's own key. */
    private static boolean isNamedBy(String key, List<String> path) {
        List<String> parts = List.of(key.split("\\.", -1));
        boolean isInPlace =
                parts.size() == 1 ? path.get(0).startsWith("phases") && path.size() <= 3 : path.contains(parts.get(0));
        return parts.get(parts.size() - 1).equals(path.get(path.size() - 1)) && (path.size() == 1 || isInPlace);
    }

    private Optional<String> keyword(String name) {
        return Optional.of(name.replace('-', '_')).filter(keywords::contains);
    }
}
