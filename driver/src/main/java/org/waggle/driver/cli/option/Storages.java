package org.waggle.driver.cli.option;

import java.util.Map;
import org.apache.hadoop.conf.Configuration;
import org.waggle.common.storage.Storage;
import org.waggle.executor.model.RunFolders;

/** Opens storage for commands before, or without, a Spark session. */
public final class Storages {
    private static final String HADOOP = "spark.hadoop.";

    /** The settings from Hadoop's XML files, cached because copying them is faster than parsing the files again. */
    private static final Configuration DEFAULTS = new Configuration();

    private Storages() {}

    /** Returns storage with the default Hadoop settings. */
    public static Storage open() {
        return open(Map.of());
    }

    /**
     * Opens storage with the Hadoop settings that a session would have: Hadoop's XML files, then the system properties
     * set by spark-submit.
     *
     * @param settings Spark settings that override both
     */
    static Storage open(Map<String, String> settings) {
        // Hadoop parses on first use, and again when a library adds a file. Otherwise each copy would do so.
        DEFAULTS.size();
        Configuration hadoop = new Configuration(DEFAULTS);
        System.getProperties().forEach((key, value) -> set(hadoop, String.valueOf(key), String.valueOf(value)));
        settings.forEach((key, value) -> set(hadoop, key, value));
        return new Storage(hadoop);
    }

    private static void set(Configuration hadoop, String key, String value) {
        if (key.startsWith(HADOOP)) {
            hadoop.set(key.substring(HADOOP.length()), value);
        }
    }

    /** Returns the run folders of the default storage. */
    public static RunFolders folders() {
        return new RunFolders(open());
    }
}
