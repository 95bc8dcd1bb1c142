package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.Serializable;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.Metadata;
import org.apache.spark.sql.types.MetadataBuilder;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.schema.SizeLimit;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.model.storage.ModelHost;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.RowTask;

/** Converts a dataset's image values to one of the two forms that a model reads: Base64, or an absolute path. */
public final class MediaReferences implements Serializable {
    private static final long serialVersionUID = 1;
    private static final String FOLDER = "waggle.folder";
    private static final String FILE = "waggle.file";
    private static final int MAX_PATH = 4096;
    private static final Pattern ABSOLUTE = Pattern.compile("(?s)([A-Za-z][A-Za-z0-9+.-]*:)?/.*");
    private static final Pattern ESCAPED = Pattern.compile("[^%]*+(%\\p{XDigit}{2}[^%]*+)++");

    private static final Pattern WEB_ADDRESS = Pattern.compile("(?is)\\s*https?:.*");

    private final String root;

    /** A data file that stands for all rows of a table, whose files share its folder; empty if there is none. */
    private final String tableFile;

    private final String workingFolder;
    private transient @Nullable Storage storage;

    /**
     * Creates a converter for a task. Call this on the driver, because relative paths may refer to the driver's working
     * folder.
     */
    public MediaReferences(Storage storage, RowTask settings) {
        this(storage, settings instanceof Dataset files ? files.path() : "");
    }

    /** Creates a converter for the dataset at {@code path}, which is empty for a table. */
    public MediaReferences(Storage storage, String path) {
        this(path.isEmpty() ? "" : new DataFiles(storage, DataFormat.IMAGES).root(path) + "/", "", storage);
    }

    private MediaReferences(String root, String tableFile, Storage storage) {
        this.storage = storage;
        this.root = root;
        this.tableFile = tableFile;
        workingFolder = storage.qualified(".").toString();
    }

    /** Creates a converter for a table, with the folder that {@link #notedIn} has recorded, if any. */
    public static MediaReferences ofTable(Storage storage, StructType columns) {
        return new MediaReferences(noted(columns, FOLDER), noted(columns, FILE), storage);
    }

    private static String noted(StructType columns, String key) {
        return Stream.of(columns.fields())
                .filter(field -> field.metadata().contains(key))
                .map(field -> field.metadata().getString(key))
                .findFirst()
                .orElse("");
    }

    /** Returns a column's metadata with the dataset's folder, and that of its data files if they share one. */
    public Metadata notedIn(Metadata column, List<SourceFile> files) {
        List<Path> paths = files.stream().map(file -> new Path(file.path())).toList();
        boolean areTogether = paths.stream().map(Path::getParent).distinct().count() == 1;
        return new MetadataBuilder()
                .withMetadata(column)
                .putString(FOLDER, root)
                .putString(FILE, areTogether ? paths.get(0).toUri().toString() : "")
                .build();
    }

    /** Returns columns without what {@link #notedIn} has recorded, which a table written from them would show. */
    public static StructType withoutNotes(StructType columns) {
        return new StructType(Stream.of(columns.fields())
                .map(field -> new StructField(
                        field.name(),
                        field.dataType(),
                        field.nullable(),
                        new MetadataBuilder()
                                .withMetadata(field.metadata())
                                .remove(FOLDER)
                                .remove(FILE)
                                .build()))
                .toArray(StructField[]::new));
    }

    /**
     * Returns the expected location of the first image in {@code paths} if all of them are missing, and otherwise
     * empty. {@code file} is the data file that lists them.
     */
    Optional<String> firstIfAllMissing(List<String> paths, String file) {
        return paths.stream().anyMatch(path -> exists(path, file))
                ? Optional.empty()
                : paths.stream().findFirst().map(path -> resolved(path, file));
    }

    private boolean exists(String path, String file) {
        return !WEB_ADDRESS.matcher(path).matches() && storage().exists(new Path(resolved(path, file)));
    }

    /** Returns a path relative to the dataset's folder, so that moving the folder changes no problem's id. */
    public String name(String reference) {
        return reference.startsWith(root) ? reference.substring(root.length()) : reference;
    }

    /**
     * Returns the Base64 of the file that a result of {@link #of} names, so that copies are equal. Inline data stay as
     * they are, and a file that cannot be read gives its {@link #name}.
     */
    public String content(String reference) {
        try {
            return isPath(reference) && ABSOLUTE.matcher(reference).matches()
                    ? Base64.getEncoder()
                            .encodeToString(read(new Path(reference), SizeLimit.TEXT_BYTES * SizeLimit.BINARY_FACTOR))
                    : reference;
        } catch (BadRow | IllegalArgumentException e) {
            // The model reports this when it reads the row.
            return name(reference);
        }
    }

    /**
     * Converts a value: a path, an {@code Image} of Hugging Face datasets, or a row of Spark's image source. Any other
     * value stays as it is.
     *
     * @param file URI of the file that has the row; empty for a table
     */
    public JsonNode of(JsonNode value, String file) throws BadRow {
        if (value.hasNonNull("bytes")) {
            return value.get("bytes");
        }
        if (value.has("nChannels") && value.path("origin").asText("").isEmpty()) {
            return TextNode.valueOf(Base64.getEncoder().encodeToString(portableMap(value)));
        }
        JsonNode named = named(value);
        if (value.isObject() && !named.isTextual()) {
            throw new BadRow("its image has neither bytes nor a path");
        }
        return named.isTextual() && isPath(named.asText().strip())
                ? TextNode.valueOf(resolved(named.asText().strip(), file))
                : named;
    }

    private static JsonNode named(JsonNode value) {
        return value.isObject() ? value.path(value.has("origin") ? "origin" : "path") : value;
    }

    /**
     * Returns the file of an image, in any form that {@link #of} takes.
     *
     * @param file URI of the file that has the row; empty for a table
     * @param max no more bytes than this are read from a path
     * @throws BadRow if the value is no image, or names a web address or a file that does not exist
     */
    public byte[] bytes(JsonNode value, String file, int max) throws BadRow {
        if (!value.hasNonNull("bytes")
                && WEB_ADDRESS.matcher(named(value).asText()).matches()) {
            throw new BadRow("its image is a web address, which is not downloaded (store the file or its path)");
        }
        try {
            JsonNode image = of(value, file);
            if (!image.isTextual()) {
                throw new BadRow(
                        "its image is %s (must be bytes, Base64, a data URI or a path)", RowValues.kind(image));
            }
            String text = image.asText().strip();
            return isPath(text)
                    ? read(new Path(text), max)
                    : Base64.getMimeDecoder()
                            .decode(text.substring(text.startsWith("data:") ? text.indexOf(',') + 1 : 0));
        } catch (IllegalArgumentException e) {
            throw new BadRow("its image is neither a path nor valid Base64");
        }
    }

    private byte[] read(Path path, int max) throws BadRow {
        try {
            return storage().read(path, max);
        } catch (RunException e) {
            // A failing disk or network must not drop the row.
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            throw new BadRow(
                    "its image %s is no file (on a cluster, every executor must see it; a template in task.columns, such as \"photos/{image}\", adds a folder)",
                    Storage.shown(path));
        }
    }

    /** Drops the decoded pixels from a table of Spark's image source, wherever the image file can be read instead. */
    static org.apache.spark.sql.Dataset<Row> withoutPixels(org.apache.spark.sql.Dataset<Row> rows, RowTask settings) {
        Map<String, String> roles = settings.columns();
        String name = roles.getOrDefault(RowTask.IMAGES, roles.getOrDefault(RowTask.COMPLETION, ""));
        if (Stream.of(rows.schema().fields())
                .noneMatch(field -> field.name().equals(name)
                        && field.dataType() instanceof StructType image
                        && List.of(image.fieldNames()).containsAll(List.of("origin", "nChannels", "data")))) {
            return rows;
        }
        Column image = functions.col(RowColumns.quoted(name));
        Column hasNoFile =
                functions.coalesce(image.getField("origin"), functions.lit("")).equalTo("");
        return rows.withColumn(name, image.withField("data", functions.when(hasNoFile, image.getField("data"))));
    }

    /**
     * Returns whether a text is a file path rather than inline data: Base64, which has no dot, a data URI, or a point's
     * list of coordinates.
     */
    private static boolean isPath(String text) {
        return text.length() <= MAX_PATH && text.contains(".") && !text.startsWith("[") && !text.startsWith("data:");
    }

    /**
     * Makes a path absolute. Looks for a relative path beside the row's file, then in the dataset's folder, then in the
     * working folder.
     */
    private String resolved(String path, String file) {
        if (ABSOLUTE.matcher(path).matches()) {
            // Spark's image source escapes blanks, which Hadoop reads literally.
            return ESCAPED.matcher(path).matches() && !storage().exists(new Path(path))
                    ? URLDecoder.decode(path.replace("+", "%2B"), StandardCharsets.UTF_8)
                    : path;
        }
        Path relative = new Path(null, null, path.replace('\\', '/'));
        Path here = new Path(workingFolder, relative);
        if (root.isEmpty()) {
            return here.toString();
        }
        Path inRoot = new Path(root, relative);
        String own = file.isEmpty() ? tableFile : file;
        Path beside = own.isEmpty()
                ? inRoot
                : new Path(DriverFiles.original(new Path(URI.create(own))).getParent(), relative);
        return Stream.of(beside, inRoot, here)
                .filter(storage()::exists)
                .findFirst()
                .orElse(beside)
                .toString();
    }

    private Storage storage() {
        if (storage == null) {
            storage = ModelHost.find().storage();
        }
        return storage;
    }

    /** Writes Spark's gray, BGR or BGRA pixels as a PGM or PPM file. */
    private static byte[] portableMap(JsonNode image) throws BadRow {
        int width = image.path("width").asInt();
        int height = image.path("height").asInt();
        int channels = image.path("nChannels").asInt();
        byte[] data = Base64.getMimeDecoder().decode(image.path("data").asText(""));
        if (channels < 1 || channels == 2 || data.length != (long) width * height * channels) {
            throw new BadRow("its image does not have width × height × nChannels bytes of gray, BGR or BGRA pixels");
        }
        int colors = Math.min(channels, 3);
        byte[] header =
                "P%d %d %d 255\n".formatted(colors == 1 ? 5 : 6, width, height).getBytes(StandardCharsets.UTF_8);
        ByteBuffer file =
                ByteBuffer.allocate(header.length + width * height * colors).put(header);
        for (int i = 0; file.hasRemaining(); i++) {
            file.put(data[i / colors * channels + colors - 1 - i % colors]);
        }
        return file.array();
    }
}
