package org.waggle.driver.cli.option;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.waggle.common.storage.TextFiles;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * A recipe fragment passed as a command-line argument: inline YAML or the path of a YAML file. The path of a dataset or
 * of a Python file is not opened, but parsed as a YAML string, as in a recipe.
 */
public record YamlArgument(String argument) {
    /**
     * Parses the argument, or the file that it names.
     *
     * @param name the argument's name in messages
     * @param reader takes the source's name in messages, and the YAML
     */
    public <T> T read(String name, BiFunction<String, String, T> reader) {
        return isFile() ? reader.apply(argument, TextFiles.read(Path.of(argument))) : reader.apply(name, argument);
    }

    private boolean isFile() {
        try {
            return argument.endsWith(".yaml")
                    || argument.endsWith(".yml")
                    || (Files.isRegularFile(Path.of(argument)) && !isData(argument) && !argument.endsWith(".py"));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    /** Returns whether a file name denotes a dataset. A .json or .txt file is read as a recipe fragment. */
    private static boolean isData(String name) {
        return !name.toLowerCase(Locale.ROOT).endsWith(".json")
                && Stream.of(DataFormat.JSONL, DataFormat.PARQUET, DataFormat.CSV)
                        .anyMatch(format -> format.fits(name));
    }
}
