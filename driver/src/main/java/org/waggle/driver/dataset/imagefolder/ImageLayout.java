package org.waggle.driver.dataset.imagefolder;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.reader.DataRecord;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.HeldOut;

/**
 * The rows of an image folder, and what each of its files is for. Metadata lists the images of its folder and
 * subfolders. Any other image is a row of its own, whose prompt is its caption file, else the name of its subfolder.
 */
public final class ImageLayout {
    private static final byte[] NO_COLUMNS = "{}".getBytes(StandardCharsets.UTF_8);

    private final List<DataFile> files;
    private final ImageNames names;
    private final ImageSplits splits;
    private final Map<String, ImageMetadata> metadataByFolder = new TreeMap<>();
    private final Map<String, DataFile> assigned = new HashMap<>();

    /**
     * The rows, keyed by the file that decides their split: the image, or the metadata file if the image was not found.
     */
    private final Map<Path, List<ImageRow>> rows = new LinkedHashMap<>();

    private boolean hasCaptionFiles;

    /**
     * Reads the metadata.
     *
     * @param files sorted by name
     * @param isWhole whether they are all files of the folder; otherwise rows of other images are left out
     */
    public ImageLayout(Storage storage, List<DataFile> files, boolean isWhole) {
        this.files = files;
        List<DataFile> images = files.stream().filter(ImageNames::isImage).toList();
        names = new ImageNames(files);
        splits = new ImageSplits(images.stream().map(DataFile::name).toList());
        files.stream()
                .filter(file -> ImageMetadata.isNamed(file.name()))
                .sorted(Comparator.comparingInt(ImageMetadata::rank))
                .forEach(file -> metadataByFolder.computeIfAbsent(
                        ImageNames.folder(file.name()),
                        folder -> ImageMetadata.read(storage, file).orElse(null)));
        metadataByFolder.values().forEach(metadata -> addListed(metadata, isWhole));
        images.stream().filter(image -> metadataAbove(image).isEmpty()).forEach(this::addUnlisted);
    }

    /** Returns the image folder's files, each marked as trained on, held out or skipped. */
    public List<DataFile> files() {
        return files.stream()
                .map(file -> assigned.containsKey(file.name())
                        ? assigned.get(file.name())
                        : file.as(Use.NO_DATA, whyUnused(file)))
                .toList();
    }

    /** Returns the rows that belong to the selected {@link #files}. */
    public List<ImageRow> rows(Set<Path> selected) {
        return rows.entrySet().stream()
                .filter(file -> selected.contains(file.getKey()))
                .flatMap(file -> file.getValue().stream())
                .toList();
    }

    /** Returns the distinct prompts of the images that have no caption: subfolder names, or the empty string. */
    public List<String> labelsWithoutCaption() {
        return rows.values().stream()
                .flatMap(List::stream)
                .flatMap(row -> Stream.ofNullable(row.prompt()))
                .filter(prompt -> prompt.captionFile().isEmpty())
                .map(ImageRow.Prompt::label)
                .distinct()
                .toList();
    }

    /** Returns whether a column of the metadata may say which images are held out, by its name or a value. */
    public boolean mayMarkSplits() {
        return metadataByFolder.values().stream()
                .flatMap(metadata -> metadata.records().stream())
                .flatMap(record -> LineDecoder.parsedOrMissing(record.text()).properties().stream())
                .anyMatch(cell -> {
                    SplitName value = new SplitName(cell.getValue().asText());
                    return new HeldOut.Marked().readsColumn(cell.getKey())
                            || (value.isHeldOut() && value.otherWords().isEmpty());
                });
    }

    /** Returns the column of each role. */
    public SortedMap<String, String> roles(String path) {
        Schema schema = new Schema();
        metadataByFolder.values().forEach(metadata -> schema.addAll(metadata.schema()));
        return new ImageColumns(schema).rolesOfFolder(path, hasCaptionFiles);
    }

    private String whyUnused(DataFile file) {
        Optional<String> metadata =
                metadataAbove(file).map(above -> above.file().name());
        if (ImageNames.isImage(file)) {
            return "not listed in " + metadata.orElseThrow();
        }
        if (ImageMetadata.isNamed(file.name()) && metadata.isEmpty()) {
            return "no column file_name";
        }
        if (ImageNames.mayHavePrompts(file.name())) {
            return metadata.map("the prompts come from "::concat).orElse("the caption of no image");
        }
        if (Stream.of(DataFormat.values()).anyMatch(format -> format.fits(file.name()))) {
            return "only tables named metadata or captions are read";
        }
        return "not an image in a supported format";
    }

    private Optional<ImageMetadata> metadataAbove(DataFile file) {
        String folder = ImageNames.folder(file.name());
        while (!folder.isEmpty() && !metadataByFolder.containsKey(folder)) {
            folder = ImageNames.folder(folder.substring(0, folder.length() - 1));
        }
        return Optional.ofNullable(metadataByFolder.get(folder));
    }

    private void addUnlisted(DataFile image) {
        Path path = image.status().getPath();
        add(image, new ImageRow(uri(image), 0, NO_COLUMNS, "", path.toString(), prompt(image)));
    }

    private void addListed(ImageMetadata metadata, boolean isWhole) {
        DataFile table = metadata.file();
        SplitName split = splits.of(table.name());
        assigned.put(
                table.name(),
                table.as(split.name().isEmpty() ? Use.TRAIN : splits.use(split), "metadata", split.name()));
        String folder = ImageNames.folder(table.name());
        List<String> written = metadata.records().stream()
                .map(record ->
                        fileName(LineDecoder.parsedOrMissing(record.text()).path(metadata.fileColumn())))
                .toList();
        // A table beside the folder images/ often has bare file names.
        boolean hasPaths =
                written.stream().anyMatch(name -> names.at(folder + name).isPresent());
        for (int i = 0; i < written.size(); i++) {
            String name = written.get(i);
            Optional<DataFile> image = hasPaths ? names.at(folder + name) : names.below(folder, name);
            Optional<Path> outside =
                    Optional.of(name).filter(any -> !name.isEmpty()).map(any -> resolved(table, name));
            if (image.isPresent() || isWhole) {
                addListed(metadata, metadata.records().get(i), image.or(() -> outside.flatMap(this::listed)), outside);
            }
        }
    }

    private void addListed(ImageMetadata metadata, DataRecord record, Optional<DataFile> image, Optional<Path> named) {
        ImageRow.Prompt prompt = null;
        if (metadata.hasPrompts()) {
            image.ifPresent(file -> assign(file, ""));
        } else {
            prompt = image.map(this::prompt).orElse(new ImageRow.Prompt("", ""));
        }
        String path = image.map(file -> file.status().getPath())
                .or(() -> named)
                .map(Path::toString)
                .orElse("");
        add(
                image.orElse(metadata.file()),
                new ImageRow(uri(metadata.file()), record.line(), record.text(), record.wrong(), path, prompt));
    }

    /**
     * Looks up a full path among the image folder's files. An image that the metadata names by an absolute path, or
     * through a parent folder, thus keeps its split.
     */
    private Optional<DataFile> listed(Path path) {
        DataFile any = files.get(0);
        String full = any.status().getPath().toUri().getPath();
        String root = full.substring(0, full.length() - any.name().length());
        String wanted = path.toUri().getPath();
        return wanted.startsWith(root) ? names.at(wanted.substring(root.length())) : Optional.empty();
    }

    private static String fileName(JsonNode value) {
        return value.isValueNode() && !value.isNull()
                ? value.asText().strip().replace('\\', '/').replaceFirst("^(\\./)+", "")
                : "";
    }

    private static Path resolved(DataFile table, String name) {
        return new Path(table.status().getPath().getParent(), new Path(null, null, name));
    }

    /** Returns the source of an image's prompt, and records the source for the file summary. */
    private ImageRow.Prompt prompt(DataFile image) {
        Optional<DataFile> caption = names.caption(image);
        String label = splits.label(image.name());
        if (caption.isPresent()) {
            hasCaptionFiles = true;
            assign(image, "prompts from caption files");
            assigned.put(caption.get().name(), caption.get().as(splits.use(splits.of(image.name())), "captions"));
        } else {
            assign(
                    image,
                    label.isEmpty() ? "no caption: empty prompts" : "no caption: prompts are the subfolders' names");
        }
        return new ImageRow.Prompt(caption.map(ImageLayout::uri).orElse(""), label);
    }

    private void assign(DataFile image, String prompts) {
        SplitName split = splits.of(image.name());
        if (split.name().isEmpty() && splits.use(split) == Use.OTHER_SPLIT) {
            assigned.put(image.name(), image.as(Use.OTHER_SPLIT, "not in the train split"));
            return;
        }
        String note = Stream.of(
                        split.name().isEmpty() ? "" : split.name() + " split",
                        splits.looksHeldOut(image.name()) ? "named like a held-out split, but in none" : "",
                        prompts)
                .filter(part -> !part.isEmpty())
                .collect(Collectors.joining("; "));
        assigned.put(image.name(), image.as(splits.use(split), note, split.name()));
    }

    private void add(DataFile owner, ImageRow row) {
        rows.computeIfAbsent(owner.status().getPath(), any -> new ArrayList<>(1))
                .add(row);
    }

    private static String uri(DataFile file) {
        return file.status().getPath().toUri().toString();
    }
}
