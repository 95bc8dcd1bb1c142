package org.waggle.driver.train.plan;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.waggle.common.storage.Json;

/**
 * The state that a phase's components carry between steps.
 *
 * @param numbers the numeric state of each component that has any, under {@link #key}
 * @param learned the state of each {@link org.waggle.common.spi.LearnedReward}, under {@link #key}
 */
public record ComponentStates(SortedMap<String, SortedMap<String, Double>> numbers, SortedMap<String, byte[]> learned) {
    /** The empty state. */
    public static final ComponentStates NONE = new ComponentStates(Collections.emptySortedMap());

    public ComponentStates {
        numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
        learned = Collections.unmodifiableSortedMap(new TreeMap<>(learned));
    }

    /** Creates a state without learned rewards. */
    public ComponentStates(SortedMap<String, SortedMap<String, Double>> numbers) {
        this(numbers, Collections.emptySortedMap());
    }

    /** Returns a copy with the same numeric state and the given states of learned rewards. */
    public ComponentStates with(SortedMap<String, byte[]> states) {
        return new ComponentStates(numbers, states);
    }

    /** Returns the numeric state of a node's component; {@code axis} is the component's key in the recipe. */
    public SortedMap<String, Double> of(String axis, int node) {
        return numbers.getOrDefault(key(axis, node), Collections.emptySortedMap());
    }

    /** Returns the map key of a node's component, such as {@code advantage/0}. */
    public static String key(String axis, int node) {
        return axis + "/" + node;
    }

    /** Returns the numeric state as JSON for a checkpoint manifest. */
    public JsonNode json() {
        return Json.tree(numbers);
    }

    /** Parses a checkpoint's numeric state, which is empty if the checkpoint has none. */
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
