package org.waggle.driver.plan;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.storage.Json;

/**
 * What the components of a phase keep from step to step.
 *
 * @param numbers of each component that keeps any, under {@link #key}
 * @param learned the state of each {@link org.waggle.common.spi.LearnedReward}, under {@link #key}
 */
public record ComponentStates(SortedMap<String, SortedMap<String, Double>> numbers, SortedMap<String, byte[]> learned) {
    /** Nothing is kept. */
    public static final ComponentStates NONE = new ComponentStates(Collections.emptySortedMap());

    /** Copies the maps. */
    public ComponentStates {
        numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
        learned = Collections.unmodifiableSortedMap(new TreeMap<>(learned));
    }

    /** Numbers alone. */
    public ComponentStates(SortedMap<String, SortedMap<String, Double>> numbers) {
        this(numbers, Collections.emptySortedMap());
    }

    /** Returns the same numbers with these learned states. */
    public ComponentStates with(SortedMap<String, byte[]> states) {
        return new ComponentStates(numbers, states);
    }

    /** What a component of a node keeps; {@code axis} is its key in the recipe. */
    public SortedMap<String, Double> of(String axis, int node) {
        return numbers.getOrDefault(key(axis, node), Collections.emptySortedMap());
    }

    /** The name of a component: {@code advantage/0}. */
    public static String key(String axis, int node) {
        return axis + "/" + node;
    }

    /** The numbers, as a manifest has them. */
    public JsonNode json() {
        return Json.tree(numbers);
    }

    /** Those of a checkpoint; none where it has none. */
    public static ComponentStates parse(JsonNode json) {
        SortedMap<String, SortedMap<String, Double>> numbers = new TreeMap<>();
        json.properties().forEach(component -> {
            SortedMap<String, Double> own = new TreeMap<>();
            component
                    .getValue()
                    .properties()
                    .forEach(
                            number -> own.put(number.getKey(), number.getValue().asDouble()));
            numbers.put(component.getKey(), own);
        });
        return new ComponentStates(numbers);
    }
}
