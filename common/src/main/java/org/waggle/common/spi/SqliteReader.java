package org.waggle.common.spi;

import java.util.List;

/** A mix-in for a table reader whose {@link #sparkTables} may include SQLite files, which are copied unchanged. */
public interface SqliteReader extends TableReader {
    /** Returns the paths of folders of SQLite files to copy. */
    List<String> sqliteFolders();
}
