package org.waggle.driver.train.store;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.types.StringType;
import org.apache.spark.sql.types.StructType;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.reader.RowColumns;
import org.waggle.driver.spark.files.DriverFiles;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.image.ProblemImages;

/**
 * The images of the prompts that a run has sampled from, each stored once under its {@link ImageFile#name}. The
 * rollouts table and the previews refer to them by paths relative to the run, so that its folder can be moved.
 *
 * @param run the run's folder
 */
public record RunImages(Storage storage, Path run) {
    private static final String FOLDER = "images/";

    /** How an image part starts in a stored chat. Inside a message's text, the quotes would be escaped. */
    private static final String PART = "{\"type\":\"image\",\"image\":\"";

    /** Larger images would make a report slow to write and to open. */
    private static final int EMBEDDED_BYTES = 2 << 20;

    /** Returns the images that a rollouts table refers to. */
    public static RunImages of(RolloutTable table) {
        return new RunImages(table.storage(), table.root().getParent());
    }

    /** Stores those of a problem's images that are new, and returns the paths of all. Tasks may do so concurrently. */
    public List<String> store(Problem problem) {
        return ImageFile.of(problem).stream().map(this::store).toList();
    }

    private String store(ImageFile image) {
        String path = path(image);
        if (storage.length(new Path(run, path)) != image.bytes().length) {
            storage.replace(new Path(run, path), image.bytes());
        }
        return path;
    }

    private static String path(ImageFile image) {
        return FOLDER + image.name();
    }

    /** Returns a problem's conversation for the rollouts table, in which each image part has the path of its file. */
    static Chat recorded(Problem problem) {
        if (!ProblemImages.any(problem)) {
            return problem.chat();
        }
        ObjectNode chat = Chats.tree(ImageMessages.conversation(problem));
        Iterator<ImageFile> images = ImageFile.of(problem).iterator();
        ImageMessages.parts(chat.path(Chats.MESSAGES)).stream()
                .limit(ProblemImages.count(problem))
                .forEach(part -> part.put(ImageMessages.IMAGE, path(images.next())));
        return new Chat(chat.toString());
    }

    /** Returns the paths in a conversation of the rollouts table. */
    public static List<String> paths(Chat chat) {
        return chat.json().contains(PART)
                ? ImageMessages.parts(Chats.tree(chat).path(Chats.MESSAGES)).stream()
                        .map(part -> part.path(ImageMessages.IMAGE).asText())
                        .toList()
                : List.of();
    }

    /**
     * Wraps a query of {@link RolloutTable#queryAsStored}, so that the conversations in its result have absolute paths.
     *
     * @param columns gives the result's columns; called only if the run has images
     */
    public String locatedIn(String query, Supplier<StructType> columns) {
        if (!storage.exists(new Path(run, FOLDER))) {
            return query;
        }
        return Stream.of(columns.get().fields())
                .map(field -> field.dataType() instanceof StringType
                        ? located(field.name())
                        : RowColumns.quoted(field.name()))
                .collect(Collectors.joining(", ", "SELECT ", " FROM (%s)".formatted(query)));
    }

    /** Returns SQL for a column of conversations with absolute paths, which its readers need. */
    String located(String name) {
        String column = RowColumns.quoted(name);
        Path folder = new Path(run, FOLDER);
        if (!storage.exists(folder)) {
            return column;
        }
        String absolute = DriverFiles.original(storage.fileSystem(folder).makeQualified(folder)) + "/";
        return "replace(%1$s, %2$s, %3$s) AS %1$s"
                .formatted(
                        column,
                        literal(PART + FOLDER),
                        literal(PART
                                + new String(JsonStringEncoder.getInstance().quoteAsString(absolute))));
    }

    /** Hexadecimal needs no escapes, whose rules depend on the session. */
    private static String literal(String text) {
        return "CAST(X'%s' AS STRING)".formatted(HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns a stored image as a data URI for the report; or its path if it is large, missing or of a rare format. */
    public String shown(String path) {
        long bytes = path.matches(FOLDER + "\\w+\\.\\w+") ? storage.length(new Path(run, path)) : -1;
        return bytes < 0 || bytes > EMBEDDED_BYTES
                ? path
                : new ImageFile(storage.read(new Path(run, path))).uri().orElse(path);
    }
}
