package org.waggle.driver.dataset.schema;

import org.waggle.common.message.Term;

/** Thrown when a dataset row is invalid and cannot become a problem. */
public class BadRow extends Exception {
    private static final long serialVersionUID = 1;

    private final String marked;

    public BadRow(String format, Object... arguments) {
        super(Term.plain(format.formatted(arguments)), null, false, false);
        this.marked = format.formatted(arguments);
    }

    /** Returns the {@link #reason} with its {@link Term}s. */
    public String marked() {
        return marked;
    }

    /** Returns why the row is invalid, such as {@code column 'answer' is null}. */
    public String reason() {
        return String.valueOf(getMessage());
    }
}
