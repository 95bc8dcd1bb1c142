package org.waggle.driver.observe.metrics;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of a step, as an unmodifiable map in their given order. The driver keeps those of every step, so steps
 * with the same names share them, and a value takes 8 bytes instead of a hash map's 60 or more.
 */
final class MetricValues extends AbstractMap<String, Double> {
    private static final LoadingCache<List<String>, Names> SHARED =
            CacheBuilder.newBuilder().weakValues().build(CacheLoader.from(MetricValues::indexed));

    private final Names names;
    private final double[] values;

    private record Names(List<String> inOrder, Map<String, Integer> places) {}

    MetricValues(Map<String, Double> numbers) {
        names = SHARED.getUnchecked(List.copyOf(numbers.keySet()));
        values = numbers.values().stream().mapToDouble(Double::doubleValue).toArray();
    }

    private static Names indexed(List<String> inOrder) {
        Map<String, Integer> places = new HashMap<>();
        inOrder.forEach(name -> places.put(name, places.size()));
        return new Names(inOrder, places);
    }

    @Override
    public boolean containsKey(Object name) {
        return names.places().containsKey(name);
    }

    @Override
    public @Nullable Double get(Object name) {
        Integer place = names.places().get(name);
        return place == null ? null : values[place];
    }

    @Override
    public Set<Entry<String, Double>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, Double>> iterator() {
                return IntStream.range(0, values.length)
                        .mapToObj(place -> Map.entry(names.inOrder().get(place), values[place]))
                        .iterator();
            }

            @Override
            public int size() {
                return values.length;
            }
        };
    }
}
