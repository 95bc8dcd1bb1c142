package org.waggle.executor.text.jinja;

import java.util.List;
import org.waggle.executor.text.jinja.Statement.Flow;

/** Statements other than loops. */
final class Statements {
    private Statements() {}

    static Statement text(String text) {
        return (scope, out) -> {
            out.write(text);
            return Flow.ON;
        };
    }

    static Statement print(Expression value) {
        return (scope, out) -> {
            out.write(PythonText.str(scope.value(value)));
            return Flow.ON;
        };
    }

    static Statement conditional(Expression condition, Body then, Body otherwise) {
        return (scope, out) -> (Truth.of(scope.value(condition)) ? then : otherwise).render(scope, out);
    }

    static Statement set(List<String> targets, Expression value) {
        return (scope, out) -> {
            scope.set(targets, scope.value(value));
            return Flow.ON;
        };
    }

    /** {@code set name.attribute = value}, which only a namespace allows. */
    static Statement setAttribute(String name, String attribute, Expression value) {
        return (scope, out) -> {
            if (!(scope.named(name) instanceof Namespace namespace)) {
                throw TemplateFailure.of("'%s' is not a namespace, so its attributes can't be set", name);
            }
            namespace.set(attribute, scope.value(value));
            return Flow.ON;
        };
    }

    static Statement generation(Body body) {
        return (scope, out) -> {
            String mark = scope.named(Template.GENERATION_MARK) instanceof String text ? text : "";
            out.write(mark);
            Flow flow = body.render(scope, out);
            out.write(mark);
            return flow;
        };
    }

    static Statement with(Body sets, Body body) {
        return (scope, out) -> {
            Scope inner = scope.inner();
            sets.render(inner, out);
            return body.render(inner, out);
        };
    }
}
