package org.waggle.common.recipe.yaml;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds where two YAML trees differ, apart from the order of their keys. */
public final class YamlDifference {
    private YamlDifference() {}

    /** Returns the path of the first difference, such as {@code phases[1].steps}; empty if the trees are equal. */
    public static Optional<String> first(YamlNode one, YamlNode other) {
        return below("", one, other).findFirst();
    }

    private static Stream<String> below(String path, @Nullable YamlNode one, @Nullable YamlNode other) {
        if (one instanceof YamlNode.Mapping left && other instanceof YamlNode.Mapping right) {
            return Stream.concat(left.values().keySet().stream(), right.values().keySet().stream())
                    .distinct()
                    .flatMap(key -> below(
                            RecordReader.below(path, key),
                            left.values().get(key),
                            right.values().get(key)));
        }
        if (one instanceof YamlNode.Items left
                && other instanceof YamlNode.Items right
                && left.items().size() == right.items().size()) {
            return IntStream.range(0, left.items().size())
                    .boxed()
                    .flatMap(i -> below(
                            "%s[%d]".formatted(path, i),
                            left.items().get(i),
                            right.items().get(i)));
        }
        boolean isEqual = one != null && other != null && YamlText.sorted(one).equals(YamlText.sorted(other));
        return isEqual ? Stream.empty() : Stream.of(path);
    }
}
