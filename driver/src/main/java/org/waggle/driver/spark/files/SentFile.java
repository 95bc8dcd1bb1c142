package org.waggle.driver.spark.files;

import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.net.URI;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.Path;
import org.apache.spark.SparkContext;
import org.waggle.common.storage.ReceivedFiles;
import org.waggle.driver.spark.SparkTypes;

/**
 * A file of the driver in Spark's list of files that every executor fetches. Spark has no call to take one back.
 *
 * @param file has a name that no other content is sent under
 * @param unpacked the folder into which Spark unpacks it; empty if it stays as it is
 */
public record SentFile(File file, String unpacked) implements Serializable {
    void add(SparkContext spark) {
        if (unpacked.isEmpty()) {
            spark.addFile(file.toPath().toUri().toString());
        } else {
            spark.addArchive(file.toPath().toUri() + "#" + new Path(unpacked).toUri());
        }
    }

    /** Takes it off the lists of all sessions, so that later jobs do not fetch it. */
    void unlist(SparkContext spark) {
        lists(spark).forEach(uris -> uris.removeIf(uri -> name(URI.create(uri)).equals(file.getName())));
    }

    /** Returns the names that the listed files and archives have on executors. */
    static Set<String> listed(SparkContext spark) {
        return lists(spark)
                .flatMap(Set::stream)
                .map(URI::create)
                .map(uri -> Objects.requireNonNullElse(uri.getFragment(), name(uri)))
                .collect(Collectors.toSet());
    }

    private static Stream<Set<String>> lists(SparkContext spark) {
        return Stream.of(spark.addedFiles(), spark.addedArchives())
                .flatMap(sessions -> SparkTypes.view(sessions).values().stream())
                .map(added -> SparkTypes.view(added).keySet());
    }

    private static String name(URI uri) {
        return new Path(uri).getName();
    }

    /** Deletes this process's copies, except for a folder whose name another {@link #listed} archive has too. */
    void deleteCopies(ReceivedFiles received, Set<String> listed) throws IOException {
        received.delete(file.getName());
        if (!unpacked.isEmpty()) {
            if (!listed.contains(unpacked)) {
                received.delete(unpacked);
            }
            // Spark fetches each archive into a temporary folder of its own, and leaves it there.
            Stream.ofNullable(new File(System.getProperty("java.io.tmpdir")).listFiles())
                    .flatMap(Stream::of)
                    .filter(folder -> folder.getName().startsWith("spark-")
                            && Arrays.equals(folder.list(), new String[] {file.getName()}))
                    .forEach(FileUtil::fullyDelete);
        }
    }
}
