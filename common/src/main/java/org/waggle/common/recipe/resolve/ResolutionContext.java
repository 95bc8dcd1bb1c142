package org.waggle.common.recipe.resolve;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import org.waggle.common.data.Choice;
import org.waggle.common.data.Precision;
import org.waggle.common.recipe.EngineRecipe;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Recipe;

/** Provides information about the cluster, models and data, for resolving a recipe's {@code auto} keys. */
public interface ResolutionContext {
    /**
     * The executors that the run plans for: those in Spark's configuration or, where it is silent, the registered ones.
     *
     * @param executors number of executors, at least 1
     * @param cores cores per executor, at least 1
     * @param gpus GPUs per executor; 0 to compute on CPUs
     */
    record Cluster(int executors, int cores, int gpus) {

        /** Returns whether the executors compute on GPUs. */
        public boolean hasGpus() {
            return gpus > 0;
        }
    }

    /**
     * The metadata of a saved model.
     *
     * @param parameters parameter count
     * @param hasChatTemplate whether it has a chat template
     * @param hiddenSize width of its residual stream; 0 if it can have no value head
     * @param isDecoder whether it is a decoder language model, with any head
     * @param isAdapter whether the folder holds an adapter; the numbers then describe its base model
     * @param defaultTokens cap on the default of {@code max-tokens}: half the context length, or a diffusion model's
     *     default number of steps; {@link Integer#MAX_VALUE} for an encoder
     * @param format how it was prompted in earlier training
     * @param loraTargets gives the module names for a selection such as {@code all-linear}
     * @param missingStop gives the token with which its chat template ends a turn, if generation does not stop at it
     * @param reasoningTokens gives the least default of {@code max-tokens}, which is 0 unless it reasons. It takes a
     *     chat template that replaces the model's, or an empty text, and the prompt settings.
     * @param stopStrings the {@code stop_strings} of its generation settings
     */
    record Checkpoint(
            long parameters,
            boolean hasChatTemplate,
            int hiddenSize,
            boolean isDecoder,
            boolean isAdapter,
            int defaultTokens,
            TrainedFormat format,
            Function<String, List<String>> loraTargets,
            Supplier<Optional<String>> missingStop,
            ToIntBiFunction<String, PromptRecipe> reasoningTokens,
            List<String> stopStrings) {}

    /** Returns the cluster that the run will use. */
    Cluster cluster();

    /** Returns how many GPUs a task can reserve for lanes of its own; at least 1. */
    int gpusPerTask();

    /** Returns the narrowest type that the GPUs multiply, which is bfloat16 if they are unknown; empty on CPUs. */
    Optional<Precision> gpuPrecision();

    /** Returns the metadata of the model in a folder. */
    Checkpoint checkpoint(String folder);

    /** Returns the format of a model that is to be evaluated in place of the one that the recipe trains, if any. */
    Optional<TrainedFormat> evaluated();

    /** Returns the limits that a supervised phase's completions need; empty if they are short, or yet to be read. */
    Optional<CompletionLimits> limitsOfData(String phase);

    /** Returns the folder of the model that a run or series has produced; any other model is returned unchanged. */
    String resultOf(String model);

    /** Returns a model's name in the form that a run stores, in which a Hub id is pinned to a commit. */
    String pinned(String model);

    /** Returns a context that reads datasets as the given models need them, which depends on the models' media type. */
    ResolutionContext forModels(List<String> folders);

    /** Returns a context whose inferred columns follow the named ones, and else those of a model's earlier training. */
    ResolutionContext keepingColumns(Map<String, String> trained, NamedColumns named);

    /** A column of labels in files, which have a path and a format, or else in a table's name or SQL. */
    record LabelData(String path, String format, String name, String sql, String column) {}

    /**
     * Returns the Spark type of labels, as DDL.
     *
     * @param trained the type of the model's earlier labels; empty for none
     */
    String labelType(LabelData labels, String trained);

    /** Returns whether a regular expression of {@code task.extract} matches any value of a column. */
    default boolean matchesAny(LabelData values, String expression) {
        return true;
    }

    /** Returns the dotted paths of the maps in such a type; that of the whole label is a dot. */
    List<String> mapsIn(String labelType);

    /** Returns the number of training rows at a path, if that is known without reading them. */
    OptionalLong rows(String path, String format);

    /** Infers the file format of a dataset path, and returns its recipe name. */
    String format(String path);

    /** Infers the role-to-column mapping of a dataset's files. */
    Map<String, String> columns(String path, String format);

    /** Whether rows with these columns, by role, are documents without a prompt and a completion. */
    boolean areDocuments(Map<String, String> roles);

    /** Whether the path is a folder with a validation or test split beside its training files. */
    boolean hasHeldOutSplit(String path, String format);

    /** Infers the role-to-column mapping of a table or query. One of the two arguments is empty. */
    Map<String, String> columnsOfTable(String name, String sql);

    /** Infers the role-to-column mapping of a query over a run's rollouts. */
    Map<String, String> columnsOfSamples(String sql);

    /** Whether one of the models of {@link #forModels} generates images. */
    boolean generatesImages();

    /** Returns the engine settings, with those in {@code open} changed until the run fits in GPU memory. */
    EngineRecipe fitted(Recipe recipe, Set<Choice> open);

    /** Returns whether a recipe fits the executors' memory and its teachers' contexts; true if they are unknown. */
    default boolean fits(Recipe recipe) {
        return true;
    }

    /**
     * Receives each resolved key's path, YAML value and rule. A later call for the same key supersedes an earlier one.
     */
    void decided(String key, String value, String rule);
}
