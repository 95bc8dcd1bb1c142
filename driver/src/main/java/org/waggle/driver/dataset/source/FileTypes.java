package org.waggle.driver.dataset.source;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.imagefolder.ImageDetection;
import org.waggle.driver.dataset.lake.TableFolders;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.executor.prompt.task.DataFormat;

/** Infers the file type of a dataset from the names of its files. */
final class FileTypes {
    private static final Pattern WORKBOOK = Pattern.compile("(?is).*\\.(xls[xmb]?|ods|numbers)");
    private static final Pattern ARCHIVE = Pattern.compile("(?is).*\\.(zip|tar|tar\\.\\w+|tgz|7z|rar)");

    private FileTypes() {}

    private record Candidate(DataFormat format, List<DataFile> files) {
        long bytes() {
            return files.stream().mapToLong(file -> file.status().getLen()).sum();
        }

        /**
         * Returns whether these files are probably metadata for {@code other}: they are all .json and smaller in total,
         * and {@code other} is not plain text.
         */
        boolean describes(Candidate other) {
            return other.format != DataFormat.TEXT
                    && bytes() < other.bytes()
                    && files.stream().allMatch(file -> file.name().endsWith(".json"));
        }
    }

    /**
     * Returns the file type that has a train split, else the first type that has files. Images have the highest
     * priority if the model generates them, and otherwise the lowest.
     *
     * @param generatesImages called only if there are images
     * @throws RunException if no file has a known extension
     */
    static DataFormat of(Storage storage, String path, BooleanSupplier generatesImages) {
        ImageDetection detection =
                new ImageDetection(storage, new DataFiles(storage, DataFormat.IMAGES).imageFolder(path));
        if (detection.hasMostlyImages() && !detection.hasDataTable() && generatesImages.getAsBoolean()) {
            return DataFormat.IMAGES;
        }
        if (isInTable(storage, path)) {
            return DataFormat.PARQUET;
        }
        List<Candidate> candidates = Stream.of(DataFormat.values())
                .filter(format -> format != DataFormat.IMAGES)
                .map(format -> new Candidate(
                        format,
                        new DataFiles(storage, format)
                                .list(path).stream()
                                        .filter(file -> file.use() != DataFile.Use.NO_DATA && format.fits(file.name()))
                                        .toList()))
                .filter(candidate -> !candidate.files().isEmpty())
                .toList();
        return candidates.stream()
                .min(Comparator.comparing((Candidate each) -> !DataFiles.hasTrainSplit(each.files()))
                        .thenComparing(each -> candidates.stream().anyMatch(each::describes))
                        .thenComparing(Candidate::format))
                .map(Candidate::format)
                .or(() -> Optional.of(DataFormat.IMAGES).filter(images -> detection.hasMostlyImages()))
                .orElseThrow(() -> unknown(storage, path));
    }

    /** Returns whether a path is the folder of a table with a connector, or a folder in it. */
    private static boolean isInTable(Storage storage, String path) {
        FileStatus first =
                new DataFiles(storage, DataFormat.PARQUET).matches(path).get(0);
        return first.isDirectory()
                && TableFolders.enclosing(storage, first.getPath()).hasConnector();
    }

    private static RunException unknown(Storage storage, String path) {
        for (DataFile file : new DataFiles(storage, DataFormat.TEXT).list(path)) {
            String shown = Storage.shown(file.status().getPath());
            if (WORKBOOK.matcher(file.name()).matches()) {
                return RunException.input(
                        "Cannot read data %s: it is a workbook (save the sheet as CSV in UTF-8)", shown);
            }
            if (ARCHIVE.matcher(file.name()).matches()) {
                return RunException.input("Cannot read data %s: it is an archive (unpack it)", shown);
            }
        }
        return RunException.input(
                "Cannot infer the file type of data %s: no name ends in %s (set task.format to jsonl, parquet, csv, arrow, orc, text or images; for another format, pass a DataFrame or a query)",
                path,
                Stream.of(DataFormat.values())
                        .flatMap(format -> format.endings().stream())
                        .collect(Collectors.joining(", ")));
    }
}
