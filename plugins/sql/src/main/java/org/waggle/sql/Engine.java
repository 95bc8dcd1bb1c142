package org.waggle.sql;

/** The embedded database that queries Spark tables and data files. */
public enum Engine {
    /** DuckDB, for references of an unstated dialect, which must not give other rows on Spark. */
    AUTO,
    /** DuckDB, with the tables' own types. */
    DUCKDB,
    /** SQLite, the dialect of Spider and BIRD. */
    SQLITE
}
