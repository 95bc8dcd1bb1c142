package org.waggle.executor.text.jinja;

import java.util.List;
import java.util.Map;

/**
 * The evaluated positional and keyword arguments of a call.
 *
 * @param work the resource budget of the current rendering
 */
record Arguments(List<Object> positional, Map<String, Object> named, Work work) {
    boolean has(int index, String name) {
        return index < positional.size() || named.containsKey(name);
    }

    /** Returns a required argument by position or name. */
    Object value(int index, String name) {
        if (!has(index, name)) {
            throw TemplateFailure.of("missing argument %s", name);
        }
        return value(index, name, NoneValue.NONE);
    }

    Object value(int index, String name, Object otherwise) {
        return index < positional.size() ? positional.get(index) : named.getOrDefault(name, otherwise);
    }

    String text(int index, String name) {
        if (value(index, name) instanceof String text) {
            return text;
        }
        throw TemplateFailure.of("%s is %s (must be str)", name, PythonText.type(value(index, name)));
    }

    String text(int index, String name, String otherwise) {
        return has(index, name) ? text(index, name) : otherwise;
    }

    int integer(int index, String name, int otherwise) {
        Object value = value(index, name, (long) otherwise);
        if (value instanceof Long number && number == (int) (long) number) {
            return (int) (long) number;
        }
        throw TemplateFailure.of("%s is %s (must be a small int)", name, PythonText.type(value));
    }

    boolean flag(int index, String name) {
        return Truth.of(value(index, name, false));
    }

    /** Returns these arguments without the first {@code index} positional ones. */
    Arguments from(int index) {
        List<Object> rest = positional.subList(Math.min(index, positional.size()), positional.size());
        return new Arguments(rest, named, work);
    }
}
