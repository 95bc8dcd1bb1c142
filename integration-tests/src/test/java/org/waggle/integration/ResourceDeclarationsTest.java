package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Records;
import org.waggle.common.recipe.JobRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.recipe.yaml.RecipeSchema;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Resource;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.BuiltinPlugin;

/** A path without {@link Resource} works in local mode, and fails only on a cluster. */
class ResourceDeclarationsTest {
    private static final Pattern PATH_NAME =
            Pattern.compile("(.*-)?(path|file|folder|dir|directory|model|checkpoint|script|command|database|table)s?");
    private static final Pattern PATH_DOC =
            Pattern.compile("(?i)\\b(paths?|files?|folders?|director(y|ies)|glob|Hub id|Hadoop URI)\\b");

    /** Keys that look like paths, and name something else: a model of the recipe, a function, a run or a swarm. */
    private static final Set<String> NO_PATHS = Set.of(
            "Copy.model",
            "Labelled.model",
            "NodeRecipe.model",
            "Pairs.model",
            "Reinforcement.model",
            "Supervised.model",
            "TrlEnvironment.tools",
            "TrlReward.function",
            "Recipe.name",
            "JobRecipe.name",
            "Meet.swarm");

    @Test
    void everyKeyThatLooksLikeAPathIsDeclared() {
        ComponentRegistry registry = ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin());
        Set<Class<?>> types = new HashSet<>();
        collect(Recipe.class, types);
        collect(JobRecipe.class, types);
        registry.axes().forEach(axis -> registry.components(axis).values().forEach(type -> collect(type, types)));

        assertThat(types.stream()
                        .filter(Class::isRecord)
                        .flatMap(type -> Stream.of(type.getRecordComponents()))
                        .filter(key -> looksLikeAPath(key) && !key.isAnnotationPresent(Resource.class))
                        .map(key -> key.getDeclaringRecord().getSimpleName() + "." + key.getName()))
                .as("keys without @Resource")
                .containsExactlyInAnyOrderElementsOf(NO_PATHS);
    }

    private static boolean looksLikeAPath(RecordComponent key) {
        String doc = RecipeSchema.key(key.getDeclaringRecord(), Records.kebab(key.getName()))
                .doc();
        return key.getGenericType().getTypeName().matches(".*java.lang.String>*")
                && (PATH_NAME.matcher(Records.kebab(key.getName())).matches()
                        || PATH_DOC.matcher(doc).find());
    }

    private static void collect(Type type, Set<Class<?>> types) {
        if (type instanceof ParameterizedType generic) {
            Stream.of(generic.getActualTypeArguments()).forEach(argument -> collect(argument, types));
        } else if (type instanceof Class<?> plain && types.add(plain)) {
            Stream.ofNullable(plain.getPermittedSubclasses())
                    .flatMap(Stream::of)
                    .forEach(each -> collect(each, types));
            Stream.ofNullable(plain.getRecordComponents())
                    .flatMap(Stream::of)
                    .forEach(key -> collect(key.getGenericType(), types));
        }
    }
}
