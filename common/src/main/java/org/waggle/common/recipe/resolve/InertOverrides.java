package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.recipe.InertKeys;
import org.waggle.common.recipe.RawRecipe;
import org.waggle.common.recipe.StateReplicas;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;
import org.waggle.common.recipe.yaml.YamlText;

/** The {@code path=value} overrides by which a resumed run takes its {@link InertKeys} from the user's recipe. */
public final class InertOverrides {
    private InertOverrides() {}

    /** Returns the overrides. Omitted replicas stay as stored, whereas omitting {@code warnings} ends a strict mode. */
    public static List<String> of(RawRecipe given) {
        YamlNode root = RecipeReader.parsed("recipe", given.text());
        Stream<String> replicas = YamlPath.child(root, "engine")
                .flatMap(engine -> YamlPath.child(engine, StateReplicas.KEY))
                .map(value -> "engine.%s=%s".formatted(StateReplicas.KEY, value.shown()))
                .stream();
        String warnings = YamlPath.child(root, "warnings").map(YamlText::of).orElse("{}");
        return Stream.concat(replicas, Stream.of("warnings=" + warnings)).toList();
    }
}
