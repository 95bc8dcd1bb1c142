package org.waggle.driver.dataset.schema;

/** A row that makes no problem, and why. */
public class BadRow extends Exception {
    private static final long serialVersionUID = 1;

    public BadRow(String format, Object... arguments) {
        super(format.formatted(arguments), null, false, false);
    }

    /** What is wrong with the row, such as {@code column 'answer' is null}. */
    public String reason() {
        return String.valueOf(getMessage());
    }
}
