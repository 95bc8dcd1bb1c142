package org.waggle.executor.text.jinja;

import java.util.Collection;
import java.util.List;
import java.util.Map;

/** Tracks the resources that one rendering has used, and aborts a template that exceeds a limit. */
final class Work {
    private static final int MAX_STEPS = 2_000_000;
    private static final int MAX_CHARACTERS = 64_000_000;
    private static final long MAX_READ = 2_000_000_000;
    private static final int MAX_DEPTH = 400;

    private int steps;
    private long characters;
    private long read;
    private int depth;
    private int line = 1;

    void enter() {
        if (++steps > MAX_STEPS) {
            throw TemplateFailure.of("it takes more than %,d steps", MAX_STEPS);
        }
        if (++depth > MAX_DEPTH) {
            throw TemplateFailure.of("it calls and nests more than %d deep", MAX_DEPTH);
        }
    }

    void leave() {
        depth--;
    }

    /** Counts characters or list elements that are about to be allocated. */
    void make(long size) {
        characters += size;
        if (characters > MAX_CHARACTERS || size < 0) {
            throw TemplateFailure.of("it produces more than %,d characters", MAX_CHARACTERS);
        }
    }

    /**
     * Charges a value's length to the rendering's budget, because operations on the value take time proportional to
     * that length.
     */
    void read(Object value) {
        read += value instanceof String text ? text.length() : value instanceof Collection<?> items ? items.size() : 1;
        if (read > MAX_READ) {
            throw TemplateFailure.of("it reads more than %,d characters", MAX_READ);
        }
    }

    /**
     * Charges the size of a new list or map, including nested contents, to the rendering's budget. A value that is
     * referenced several times is charged each time.
     */
    <T> T made(T value) {
        make(1);
        if (value instanceof String text) {
            make(text.length());
        } else if (value instanceof List<?> list) {
            list.forEach(this::made);
        } else if (value instanceof Map<?, ?> map) {
            map.values().forEach(this::made);
        }
        return value;
    }

    void at(int statementLine) {
        line = statementLine;
    }

    int line() {
        return line;
    }
}
