package org.waggle.executor.model;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.spi.Plugin;

/** A plugin that reads model folders other than those of transformers' language models, also from the Hub. */
public interface ModelFormat extends Plugin {
    /**
     * Returns the name of the top-level file that identifies a model folder of this format, and that
     * {@link #recognizes} reads.
     */
    String marker();

    /** Returns whether a folder that has the {@link #marker} is of this format. */
    boolean recognizes(ModelFolder folder);

    /** Returns glob patterns for a folder's files besides the weights, which are downloaded first. */
    List<String> metadata();

    /**
     * Returns all files that are read, given a folder with its {@link #metadata}. Weight files need not exist yet.
     *
     * @throws RunException if the model is unsupported
     */
    List<String> files(ModelFolder folder);

    /**
     * Returns glob patterns for optional files, and for substitutes to download if a repository lacks some of
     * {@link #files}. Once they are in the folder, {@link #files} returns their names.
     */
    default List<String> alternatives(ModelFolder folder) {
        return List.of();
    }

    /**
     * Returns an explanation with conversion advice if a path holds a model of this format in a form that cannot be
     * read; otherwise empty.
     *
     * @param path any file or folder that exists
     */
    default Optional<String> objection(ModelFolder path) {
        return Optional.empty();
    }

    /**
     * Reads a folder's configuration as a policy.
     *
     * @param random seed of new random weights; empty to use and validate those in the folder
     * @throws RunException if the folder is damaged or unsupported
     */
    Model open(ModelFolder folder, String name, Optional<Seed> random);

    @Override
    default void register(ComponentRegistry registry) {}

    /** Returns the formats on the class path. */
    static List<ModelFormat> installed() {
        return Plugin.installed().stream()
                .filter(ModelFormat.class::isInstance)
                .map(ModelFormat.class::cast)
                .toList();
    }

    /** Returns the format of a folder; empty for a language model, an adapter, or no model at all. */
    static Optional<ModelFormat> of(ModelFolder folder) {
        return installed().stream()
                .filter(format -> folder.has(format.marker()) && format.recognizes(folder))
                .findFirst();
    }
}
