package org.waggle.common.warning;

/** Warnings about table folders, and about the new data of a series. */
public enum TableWarning implements WarningKind {
    TABLE_READ_AS_FILES("The folder of a Delta or Iceberg table was read without its connector. Its files may hold rows"
            + " of failed or rolled-back writes, and columns that were dropped or renamed. Start Spark with the"
            + " options in the message."),
    TABLE_VERSION_GUESSED("The folder belongs to an Iceberg table whose current version is recorded in a catalog, so"
            + " its newest metadata file was read. After a failed commit, that may be the wrong one. Configure the"
            + " catalog, and read the table by its name."),
    LATE_ROWS("Rows arrived with a value of `scheduled.new-data`'s column that the series had already passed, so no run"
            + " reads them. Start a new series with a column that records when a row was added."),
    UNDATED_ROWS("Rows have a null in `scheduled.new-data`'s column, so no run reads them. Give them a value, or filter"
            + " them out in `task.sql`."),
    FUTURE_DATED_DATA("Rows or files are dated more than a day after the run's start, probably by a wrong clock. The"
            + " series reads them only when their time has come. Correct the dates, or filter the rows out."),
    FUTURE_WATERMARK(
            "An earlier release let future-dated rows move the series' watermark into the future, which hid all"
                    + " later rows. The series went back to its previous watermark, so this run may repeat some rows. There is"
                    + " nothing to do."),
    REWRITTEN_PARTITIONS("A partition's files were replaced after a run had read them, as by compaction. The partition"
            + " is skipped, because it repeats rows. Add new rows as further files or as a new partition."),
    REWRITTEN_TABLE_FILES("A table has removed files that a run had read, so its new files may repeat their rows, as"
            + " after a compaction or an update. Detect a table's new rows by a column instead, in a new series.");

    private final String explanation;

    TableWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }

    @Override
    public boolean isFault() {
        return true;
    }
}
