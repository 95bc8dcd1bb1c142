package org.waggle.executor.text.jinja;

/**
 * A Jinja macro: a named template fragment with parameters.
 *
 * @param home the scope in which it was defined
 */
record Macro(String name, Parameters parameters, Body body, Scope home) implements Callable {
    /** The keyword argument through which a {@code call} block passes its body to the macro. */
    static final String CALLER = "caller";

    @Override
    public Object call(Arguments arguments) {
        if (arguments.positional().size() > parameters.names().size()) {
            throw TemplateFailure.of(
                    "macro '%s' takes not more than %d arguments",
                    name, parameters.names().size());
        }
        Scope scope = home.inner();
        parameters.set(scope, arguments);
        if (arguments.named().get(CALLER) instanceof Macro caller) {
            scope.set(CALLER, caller);
        }
        return scope.captured(body);
    }
}
