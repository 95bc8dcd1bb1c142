package org.waggle.common.weights;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The result of the latest parse. Weights are opened once for each tensor that is loaded, and the index and headers of
 * a mixture of experts list tens of thousands.
 */
final class LastParsed<T> {
    private volatile Optional<Map.Entry<Object, T>> last = Optional.empty();

    /** Parses unless the key equals the previous one. Callers must not modify the result. */
    T of(Object key, Supplier<T> parse) {
        return last.filter(entry -> entry.getKey().equals(key))
                .map(Map.Entry::getValue)
                .orElseGet(() -> {
                    T parsed = parse.get();
                    last = Optional.of(Map.entry(key, parsed));
                    return parsed;
                });
    }
}
