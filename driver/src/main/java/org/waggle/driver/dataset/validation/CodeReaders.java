package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.ColumnReader;
import org.waggle.common.spi.Reward;
import org.waggle.executor.score.OwnRowsOnly;

/**
 * Tests whether the code that receives a row's columns reads one. Code that does not say, such as an environment that
 * takes the row or a user's Java reward, is taken to read everything.
 */
public record CodeReaders(Consumers consumers) implements Predicate<String> {
    @Override
    public boolean test(String column) {
        if (!consumers.takeSourceColumns()) {
            return false;
        }
        List<Reward> readers = Stream.of(consumers.train(), consumers.heldOut())
                .flatMap(split -> split.rewards().values().stream())
                .filter(Reward::takesSourceColumns)
                .distinct()
                .toList();
        return consumers.environment().takesSourceColumns()
                || readers.isEmpty()
                || readers.stream().anyMatch(reward -> reads(reward, part -> part.mayRead(column)));
    }

    /** Returns whether a reward that takes source columns may read one, given whether each of its parts may. */
    public static boolean reads(Reward reward, Predicate<ColumnReader> mayRead) {
        List<ColumnReader> parts = Components.find(OwnRowsOnly.unwrapped(reward), ColumnReader.class);
        return parts.isEmpty() || parts.stream().anyMatch(mayRead);
    }
}
