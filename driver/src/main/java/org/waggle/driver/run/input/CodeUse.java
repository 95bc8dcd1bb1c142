package org.waggle.driver.run.input;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Resources;
import org.waggle.common.spi.Resources.Declared;
import org.waggle.common.spi.Reward;
import org.waggle.executor.call.python.PythonComponent;

/**
 * A reward or an environment of a recipe that is the user's Python code.
 *
 * @param key its path in the recipe, such as {@code rewards.brief}
 * @param file as the recipe names it
 * @param functions the names of the functions and classes that it uses
 */
public record CodeUse(String key, String file, List<String> functions, Object component) {

    private static final Pattern CHANNEL = Pattern.compile("(?:(?:phases|nodes)\\.[^.]+\\.)?rewards\\.([^.]+)");

    /** Returns a recipe's uses, including those that other components wrap. */
    public static List<CodeUse> in(Recipe recipe) {
        return Resources.of(recipe).stream().flatMap(file -> of(file).stream()).toList();
    }

    private static Optional<CodeUse> of(Declared file) {
        String key = file.owners().get(file.owners().size() - 1).getKey();
        return file.owner() instanceof PythonComponent code
                ? Optional.of(new CodeUse(key, file.value(), code.entryPoints(), code))
                : Optional.empty();
    }

    /** Returns whether this is a reward rather than an environment. */
    public boolean isReward() {
        return component instanceof Reward;
    }

    /** Returns the name of the reward channel that is or wraps this; empty for an environment. */
    public String channel() {
        Matcher name = CHANNEL.matcher(key);
        return name.lookingAt() ? name.group(1) : "";
    }
}
