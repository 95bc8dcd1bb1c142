package org.waggle.driver.dataset.validation;

import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.Reward;
import org.waggle.executor.python.PythonCode;
import org.waggle.executor.reward.external.PythonReward;
import org.waggle.executor.reward.external.TrlReward;

/**
 * Tests whether the code that receives a row's columns names one. A function's {@code **kwargs} receive every column
 * without reading any. The code is searched and not loaded, since only executors may have its imports. Code that cannot
 * be searched, such as a Java reward or an environment, is taken to read everything.
 */
record CodeReaders(Consumers consumers) implements Predicate<String> {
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
        return consumers.openEpisodes()
                || readers.isEmpty()
                || readers.stream().anyMatch(reward -> reads(reward, column));
    }

    private static boolean reads(Reward reward, String column) {
        List<Map.Entry<String, String>> functions = Stream.concat(
                        Components.find(reward, PythonReward.class).stream()
                                .map(one -> Map.entry(one.file(), one.function())),
                        Components.find(reward, TrlReward.class).stream()
                                .map(one -> Map.entry(one.file(), one.function())))
                .toList();
        try {
            return functions.isEmpty()
                    || functions.stream()
                            .anyMatch(function ->
                                    PythonCode.read(function.getKey()).mayRead(function.getValue(), column));
        } catch (RunException e) {
            // The file may exist on the executors only.
            return true;
        }
    }
}
