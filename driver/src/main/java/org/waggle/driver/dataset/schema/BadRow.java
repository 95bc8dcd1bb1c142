package org.waggle.driver.dataset.schema;

/** Thrown when a dataset row is invalid and cannot become a problem. */
public class BadRow extends Exception {
    private static final long serialVersionUID = 1;

    public BadRow(String format, Object... arguments) {
        super(format.formatted(arguments), null, false, false);
    }

    /** Returns why the row is invalid, such as {@code column 'answer' is null}. */
    public String reason() {
        return String.valueOf(getMessage());
    }
}
