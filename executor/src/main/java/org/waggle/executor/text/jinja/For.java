package org.waggle.executor.text.jinja;

import java.util.List;

/**
 * A {@code for} loop.
 *
 * @param targets the loop variables; several unpack each item
 * @param items the iterable
 * @param condition filters the items
 * @param body rendered for each item
 * @param otherwise the {@code else} block, rendered if no item passes the filter
 */
record For(List<String> targets, Expression items, Expression condition, Body body, Body otherwise)
        implements Statement {
    @Override
    public Flow render(Scope scope, Output out) {
        List<Object> all = Sequences.items(scope.value(items)).stream()
                .filter(item -> Truth.of(with(scope, item).value(condition)))
                .toList();
        if (all.isEmpty()) {
            return otherwise.render(scope, out);
        }
        for (int i = 0; i < all.size(); i++) {
            Scope inner = with(scope, all.get(i));
            inner.set("loop", new Loop(all, i));
            if (body.render(inner, out) == Flow.BREAK) {
                break;
            }
        }
        return Flow.ON;
    }

    private Scope with(Scope scope, Object item) {
        Scope inner = scope.inner();
        inner.set(targets, item);
        return inner;
    }

    /**
     * Jinja's {@code loop} variable.
     *
     * @param index zero-based index of the current item
     */
    private record Loop(List<Object> items, int index) implements Attributed {
        @Override
        public Object attribute(String name) {
            return switch (name) {
                case "index" -> index + 1L;
                case "index0" -> (long) index;
                case "revindex" -> (long) items.size() - index;
                case "revindex0" -> items.size() - index - 1L;
                case "first" -> index == 0;
                case "last" -> index == items.size() - 1;
                case "length" -> (long) items.size();
                case "previtem" -> neighbour(index - 1);
                case "nextitem" -> neighbour(index + 1);
                case "cycle" ->
                    (Callable) arguments -> arguments
                            .positional()
                            .get(index % arguments.positional().size());
                default -> new Undefined("the loop has no attribute '" + name + "'");
            };
        }

        private Object neighbour(int index) {
            return index < 0 || index >= items.size()
                    ? new Undefined("there is no item before the first or after the last")
                    : items.get(index);
        }
    }
}
