package org.waggle.driver.cli.training;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the arguments of {@code waggle train} ask for, to be carried out by another driver.
 *
 * @param file the recipe's file, if there is one
 * @param name the name of the recipe in messages
 * @param run the run folder, if it was given
 */
public record TrainRequest(
        @Nullable String file,
        String name,
        List<String> overrides,
        @Nullable String run,
        boolean resumes) {}
