package org.waggle.common.recipe;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import org.waggle.common.data.Choice;

/** What a short recipe leaves to the place where it runs, and to the files that it names. */
public interface Surroundings {
    /**
     * Executors as Spark's settings promise them, whoever has registered.
     *
     * @param executors how many, at least 1
     * @param cores cores of each, at least 1
     * @param hasGpus whether each has a GPU
     */
    record Cluster(int executors, int cores, boolean hasGpus) {}

    /**
     * A model that is there.
     *
     * @param parameters number of its weights
     * @param hasChatTemplate whether it can be asked as a chat
     * @param hiddenSize width of its residual stream
     * @param isAdapter whether the folder holds an adapter; the numbers are then those of its base
     * @param defaultTokens cap on the default of {@code max-tokens}: half the context length, or the usual steps
     * @param loraTargets gives the module names for a selection such as {@code all-linear}
     */
    record Checkpoint(
            long parameters,
            boolean hasChatTemplate,
            int hiddenSize,
            boolean isAdapter,
            int defaultTokens,
            Function<String, List<String>> loraTargets) {}

    /** Where the run will be. */
    Cluster cluster();

    /** The model in a folder. */
    Checkpoint checkpoint(String folder);

    /** Returns the guidance that the diffusion model in a folder was trained with, unless it was the default. */
    default Optional<PromptRecipe> guidance(String folder) {
        return Optional.empty();
    }

    /** Returns a model's name as a run stores it: a hub id with its commit. */
    default String pinned(String model) {
        return model;
    }

    /** Returns these surroundings for the data of some models, since what they generate decides how data are read. */
    default Surroundings forModels(List<String> folders) {
        return this;
    }

    /** Returns the number of training rows at a path, if that is known without reading them. */
    default OptionalLong rows(String path, String format) {
        return OptionalLong.empty();
    }

    /** How the files are written that a path of a dataset means, as recipes say it. */
    String format(String path);

    /** What is in which column of such files: role to column. */
    Map<String, String> columns(String path, String format);

    /** Whether the path is a folder with a validation or test split beside its training files. */
    default boolean hasHeldOutSplit(String path, String format) {
        return false;
    }

    /** What is in which column of a table, or of a query; one of the two is empty. */
    Map<String, String> columnsOfTable(String name, String sql);

    /** What is in which column of what a query makes of a run's samples. */
    Map<String, String> columnsOfSamples(String sql);

    /** Returns the engine settings of a recipe on GPUs, with those of the open choices lowered until it fits. */
    default EngineRecipe fitted(Recipe recipe, Set<Choice> open) {
        return recipe.engine();
    }

    /** Is told each decision: path of the key, its value as YAML, and how it was decided. A later one replaces it. */
    default void decided(String key, String value, String rule) {}
}
