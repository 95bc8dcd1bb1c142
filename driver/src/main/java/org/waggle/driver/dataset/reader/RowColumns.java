package org.waggle.driver.dataset.reader;

/** The names of the Spark columns that hold a raw row and its location. */
public final class RowColumns {
    /** The bytes of a line, or a row as JSON. */
    public static final String LINE = "waggle_line";

    /** The file that a row comes from, as a URI; empty in a table. */
    public static final String FILE = "waggle_file";

    /** The one-based line number, or the zero-based row index in a Parquet file; null if unknown. */
    public static final String ROW = "waggle_row";

    /** Why the line is invalid; empty if it is valid. */
    static final String WRONG = "waggle_wrong";

    private RowColumns() {}

    /** Quotes a column name, so that Spark does not read its dots as nesting. */
    public static String quoted(String name) {
        return "`" + name.replace("`", "``") + "`";
    }
}
