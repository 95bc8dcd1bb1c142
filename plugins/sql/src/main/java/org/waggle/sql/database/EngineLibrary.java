package org.waggle.sql.database;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.sqlite.SQLiteJDBCLoader;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.NoExec;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.common.spi.NativeDependency;

/** The native libraries of the embedded databases, which their drivers unpack into {@code java.io.tmpdir}. */
public enum EngineLibrary implements NativeDependency {
    /** Comes in a jar of its own, which a cluster may lack. */
    DUCKDB {
        @Override
        public void load() {
            try {
                Class.forName("org.duckdb.DuckDBNative");
            } catch (ClassNotFoundException e) {
                throw new RunException(
                        FailureKind.RESOURCE,
                        "Cannot load DuckDB: its driver is missing (add duckdb_jdbc.jar to %s; see docs/guides/agents/text-to-sql.md)"
                                .formatted(Term.JARS.of()),
                        e);
            } catch (LinkageError e) {
                throw unloadable("DuckDB", e);
            }
            unlinkDuckDb();
        }
    },

    /** Comes in Waggle's jar. */
    SQLITE {
        @Override
        public void load() {
            try {
                SQLiteJDBCLoader.initialize();
            } catch (Exception | LinkageError e) {
                throw unloadable("SQLite", e);
            }
        }
    };

    /**
     * Matches the JDBC driver's temporary copy of the DuckDB library. Unlike an installed library, its name has digits.
     */
    private static final Pattern UNPACKED_DUCKDB = Pattern.compile("(?m)/(libduckdb_java\\d+\\.so)$");

    private static RunException unloadable(String name, Throwable cause) {
        return NoExec.explain(cause)
                .orElseGet(() -> new RunException(
                        FailureKind.RESOURCE,
                        "Cannot load %s: %s (if %s is full, read-only or mounted noexec, %s)"
                                .formatted(name, OneLine.ofRoot(cause), temporaryFolder(), NoExec.TEMPORARY_REMEDY),
                        cause));
    }

    /**
     * Deletes the unpacked DuckDB library (69 MB) once it is loaded. The JDBC driver deletes it only on a normal exit,
     * so every killed executor would leave a copy behind.
     */
    private static void unlinkDuckDb() {
        try {
            Matcher mapped =
                    UNPACKED_DUCKDB.matcher(Files.readString(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1));
            if (mapped.find()) {
                Files.deleteIfExists(temporaryFolder().resolve(mapped.group(1)));
            }
        } catch (IOException e) {
            // Not Linux: the file stays until the JVM exits.
        }
    }

    private static Path temporaryFolder() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }
}
