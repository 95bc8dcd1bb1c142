package org.waggle.executor.text.jinja;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Postfix expressions: attribute access, indexing, slicing, calls, filters and tests. */
final class Accesses {
    private Accesses() {}

    static Expression attribute(Expression of, String name) {
        return scope -> Attributes.named(scope.value(of), name);
    }

    static Expression item(Expression of, Expression key) {
        return scope -> Attributes.at(scope.value(of), scope.value(key));
    }

    static Expression slice(Expression of, Expression from, Expression to, Expression step) {
        return scope -> Sequences.slice(scope.value(of), scope.value(from), scope.value(to), scope.value(step));
    }

    record Call(Expression function, Passed passed) implements Expression {
        @Override
        public Object evaluate(Scope scope) {
            Object value = scope.value(function);
            if (value instanceof Callable callable) {
                return callable.call(passed.in(scope));
            }
            if (value instanceof Undefined undefined) {
                throw undefined.failure();
            }
            throw TemplateFailure.of("%s is not callable", PythonText.type(value));
        }

        /** Returns this call with an extra keyword argument. */
        Call with(String name, Expression value) {
            Map<String, Expression> named = new LinkedHashMap<>(passed.named());
            named.put(name, value);
            return new Call(function, new Passed(passed.positional(), named));
        }
    }

    static Expression filtered(Expression operand, String filter, Passed passed) {
        return scope -> Filters.ALL.of(filter).apply(scope.value(operand), passed.in(scope));
    }

    static Expression tested(Expression operand, String test, Passed passed) {
        return scope -> Tests.ALL.of(test).holds(scope.value(operand), passed.in(scope));
    }

    /** Argument unpacking: {@code *items} in a call. */
    record Spread(Expression items) implements Expression {
        @Override
        public Object evaluate(Scope scope) {
            return scope.value(items);
        }
    }

    /** The unevaluated arguments of a call. */
    record Passed(List<Expression> positional, Map<String, Expression> named) {
        static final Passed NOTHING = new Passed(List.of(), Map.of());

        /** The name of {@code **entries}, a map of further keyword arguments. */
        static final String UNPACKED = "**";

        Arguments in(Scope scope) {
            List<Object> values = new ArrayList<>();
            for (Expression each : positional) {
                Object value = scope.value(each);
                if (each instanceof Spread) {
                    values.addAll(Sequences.items(value));
                } else {
                    values.add(value);
                }
            }
            Map<String, Object> byName = new LinkedHashMap<>();
            named.forEach((name, each) -> byName.put(name, scope.value(each)));
            Object unpacked = byName.remove(UNPACKED);
            if (unpacked instanceof Map<?, ?> entries) {
                entries.forEach((name, value) -> byName.put(PythonText.str(name), value));
            } else if (unpacked != null) {
                throw TemplateFailure.of("the argument after ** is %s (must be dict)", PythonText.type(unpacked));
            }
            return new Arguments(values, byName, scope.work());
        }
    }
}
