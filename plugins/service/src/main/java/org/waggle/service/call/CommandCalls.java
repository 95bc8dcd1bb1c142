package org.waggle.service.call;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.waggle.driver.cli.Main;
import org.waggle.driver.cli.option.RecipeText;
import org.waggle.driver.cli.training.TrainCommand;
import org.waggle.driver.cli.training.TrainRequest;
import org.waggle.service.cli.RunTable;
import org.waggle.service.run.RecipeValues;

/**
 * The commands with {@code --remote}. Their client may have no Java, so the server parses their arguments and recipes.
 */
record CommandCalls(Caller caller) {
    /** A recipe with the name of its run, and the values that may name the client's files. */
    record Reading(RecipeText recipe, String name, List<RecipeValues.Value> values) {}

    /**
     * Parses the arguments of {@code waggle train}, without those about Spark and the server.
     *
     * @param local the arguments that name files of the client
     */
    TrainRequest train(List<String> arguments, Set<String> local) {
        return ((TrainCommand) Main.parse(arguments)).request(caller.storage(), local);
    }

    /** Reads a recipe from its file's content. */
    Reading read(String file, byte[] content, List<String> overrides) {
        RecipeValues recipe = new RecipeValues(caller.spark(), RecipeText.of(file, content), overrides);
        return new Reading(recipe.recipe(), recipe.raw().name(), recipe.all());
    }

    /** As {@link #read}, for the changes to a run that is resumed. */
    Reading changes(List<String> overrides) {
        RecipeValues recipe = new RecipeValues(caller.spark(), new RecipeText("", "{}"), overrides);
        return new Reading(recipe.recipe(), "", recipe.ofOverrides());
    }

    /** Returns overrides that have the server's paths in place of the client's. */
    List<String> relocated(RecipeText recipe, List<String> overrides, Map<String, String> paths) {
        return new RecipeValues(caller.spark(), recipe, overrides).replacing(paths);
    }

    String runs(boolean asJson) {
        RunTable table = new RunTable(caller.runs().list());
        return asJson ? table.json() : table.text();
    }
}
