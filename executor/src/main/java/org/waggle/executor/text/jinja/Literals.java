package org.waggle.executor.text.jinja;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Literal expressions and variable references. */
final class Literals {
    private Literals() {}

    static Expression constant(Object value) {
        return scope -> value;
    }

    static Expression variable(String name) {
        return scope -> scope.named(name);
    }

    static Expression list(List<Expression> items) {
        return scope -> {
            List<Object> values = new ArrayList<>();
            items.forEach(item -> values.add(scope.value(item)));
            return scope.work().made(values);
        };
    }

    static Expression tuple(List<Expression> items) {
        return scope ->
                scope.work().made(new Tuple(items.stream().map(scope::value).toList()));
    }

    /** A dict literal; {@code keys} and {@code values} are parallel lists. */
    static Expression map(List<Expression> keys, List<Expression> values) {
        return scope -> {
            Map<Object, Object> map = new LinkedHashMap<>();
            for (int i = 0; i < keys.size(); i++) {
                map.put(scope.value(keys.get(i)), scope.value(values.get(i)));
            }
            return scope.work().made(map);
        };
    }
}
