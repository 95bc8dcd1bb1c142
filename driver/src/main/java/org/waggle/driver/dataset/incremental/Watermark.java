package org.waggle.driver.dataset.incremental;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.spark.sql.functions.lit;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.io.MD5Hash;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.source.DataOrigin;

/**
 * How far a run of an earlier release had read its series' data.
 *
 * @param by {@code modified}, {@code partition NAME} or {@code column NAME}
 * @param value the latest modification time in epoch milliseconds, or the last partition or column value
 * @param consumed the fingerprints of the files that were read, or the partitions and {@code PARTITION/FINGERPRINT} for
 *     their files; empty if they were not recorded
 */
public record Watermark(String by, String value, NavigableSet<String> consumed) {
    /** Reads the watermark in a run's data folder, if it has one. */
    public static Optional<Watermark> of(Storage storage, Path data) {
        Path file = new Path(data, "watermark.json");
        if (!storage.exists(file)) {
            return Optional.empty();
        }
        try {
            JsonNode json = Json.parse(storage.read(file));
            return Optional.of(new Watermark(
                    json.path("by").asText(),
                    json.path("value").asText(),
                    Json.elements(json.path("consumed"))
                            .map(JsonNode::asText)
                            .collect(Collectors.toCollection(TreeSet::new))));
        } catch (IOException e) {
            throw RunException.input("Cannot read %s: it is corrupt (restore the file)", file);
        }
    }

    /** Returns the part of the data that lies below this watermark, if any. */
    public Optional<DataOrigin> below(DataOrigin all) {
        if (all instanceof DataOrigin.Files files) {
            return Optional.of(read(files.found()))
                    .filter(some -> !some.isEmpty())
                    .map(some -> new DataOrigin.Files(some, List.of()));
        }
        DataOrigin.Rows table = (DataOrigin.Rows) all;
        if (!by.startsWith("column ")) {
            return table.folder().map(folder -> new DataOrigin.Rows(folder.only(read(folder.files()))));
        }
        Dataset<Row> rows = table.rows();
        Column column = CompleteData.column(rows, name());
        Column last = lit(value).cast(rows.select(column).schema().fields()[0].dataType());
        return Optional.of(new DataOrigin.Rows(rows.where(column.leq(last))));
    }

    private String name() {
        return by.substring(by.indexOf(' ') + 1);
    }

    private List<FileStatus> read(List<FileStatus> files) {
        if (by.equals("modified")) {
            return files.stream()
                    .filter(file -> file.getModificationTime() <= Long.parseLong(value))
                    .filter(file -> has(
                            consumed,
                            fingerprint("%s/%d/%d"
                                    .formatted(
                                            file.getPath().getName(),
                                            file.getLen(),
                                            file.getModificationTime() / 1000))))
                    .toList();
        }
        Map<String, List<FileStatus>> partitions =
                files.stream().collect(Collectors.groupingBy(file -> CompleteData.partition(name(), file)));
        return partitions.entrySet().stream()
                .filter(partition -> partition.getKey().compareTo(value) <= 0 && has(consumed, partition.getKey()))
                .flatMap(partition -> read(partition.getKey(), partition.getValue()).stream())
                .toList();
    }

    /** A partition that has lost files was compacted, so its other files repeat the rows that were read. */
    private List<FileStatus> read(String partition, List<FileStatus> files) {
        Set<String> known = consumed.subSet(partition + "/", partition + "/" + Character.MAX_VALUE);
        List<FileStatus> same = files.stream()
                .filter(file -> {
                    String path = file.getPath().toString();
                    String inside = path.substring(path.lastIndexOf("/" + name() + "=" + partition + "/"));
                    return has(known, partition + "/" + fingerprint(inside + "/" + file.getLen()));
                })
                .toList();
        return same.size() < known.size() ? files : same;
    }

    private static boolean has(Set<String> recorded, String key) {
        return recorded.isEmpty() || recorded.contains(key);
    }

    private static String fingerprint(String identity) {
        return Long.toHexString(MD5Hash.digest(identity.getBytes(UTF_8)).halfDigest());
    }
}
