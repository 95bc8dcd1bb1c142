package org.waggle.driver.dataset.imagefolder;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.prompt.task.Table;

/** Finds the image and the prompt among the columns of a dataset. */
public record ImageColumns(Schema schema) {
    /** The column with the image in the rows of an image folder. */
    public static final String IMAGE = "image";

    /** The column with the prompt in the rows of an image folder, unless its metadata has another. */
    public static final String TEXT = "text";

    /** The prompt column's name when the data have no prompts, so that every prompt is empty. */
    public static final String NO_PROMPT = "";

    private static final Pattern FILE = Pattern.compile(
            "(?i)(.*_)?(file_?name|file_?path|(image|img)(_?(path|file|name|bytes|data))?)|file|path|origin|jpg|jpeg|png|webp");

    /**
     * Returns the column roles if the data have images and the model generates images. Calls {@code generatesImages}
     * only if there is an image column.
     */
    public Optional<SortedMap<String, String>> roles(String path, BooleanSupplier generatesImages) {
        return image().filter(column -> generatesImages.getAsBoolean())
                .map(column -> roles(column, prompt().orElseGet(() -> withoutPrompt(path, column))));
    }

    /**
     * Returns the column roles of an image folder.
     *
     * @param hasCaptionFiles whether caption files supply the prompts, so that no prompt column is needed
     */
    SortedMap<String, String> rolesOfFolder(String path, boolean hasCaptionFiles) {
        if (prompt().isEmpty() && !hasCaptionFiles) {
            withoutPrompt(path, IMAGE);
        }
        return roles(IMAGE, prompt().orElse(TEXT));
    }

    private SortedMap<String, String> roles(String image, String prompt) {
        SortedMap<String, String> roles = new TreeMap<>();
        roles.put(RowTask.PROMPT, prompt);
        roles.put(RowTask.COMPLETION, image);
        schema.find(RowTask.ANSWER).ifPresent(column -> roles.put(RowTask.ANSWER, column));
        return roles;
    }

    /** Returns {@code NO_PROMPT}, or throws if the data have an unrecognized column that may hold the prompts. */
    private String withoutPrompt(String path, String image) {
        List<String> texts = schema.names().stream()
                .filter(name -> !name.equals(image) && !FILE.matcher(name).matches() && !isFileAttribute(name))
                .filter(name -> !schema.isScalar(name))
                .toList();
        if (texts.isEmpty()) {
            return NO_PROMPT;
        }
        throw RunException.input(
                "Cannot infer which column of %s is the prompt: it has %s (set task.columns, such as {prompt: %s,"
                        + " completion: %s}, with prompt: '' for no prompts; type image-folder has prompt-key instead)",
                Table.described(path), ColumnPath.listed(schema.names()), texts.get(0), image);
    }

    /** Returns whether a column is the modification time that Spark's binaryFile source adds. */
    private static boolean isFileAttribute(String name) {
        return name.equals("modificationTime");
    }

    /**
     * Returns the column with the prompts. Falls back to a class label column if it holds class names rather than
     * numbers.
     */
    Optional<String> prompt() {
        return schema.find(
                        RowTask.PROMPT,
                        TEXT,
                        "caption",
                        "captions",
                        "txt",
                        "description",
                        "question",
                        "problem",
                        "instruction",
                        "query")
                .or(() -> schema.find("label_name", "label", "class", "category")
                        .filter(column -> !schema.isScalar(column)));
    }

    /** Returns the column that names each row's file in the metadata of an image folder. */
    Optional<String> fileName() {
        return schema.find("file_name", "filename", "image_file_name", IMAGE, "image_path", "file_path")
                .or(() -> schema.names().stream()
                        .filter(name -> FILE.matcher(name.strip()).matches())
                        .findFirst());
    }

    /** Returns the column with the images. Prefers embedded bytes to paths, which may refer to another machine. */
    public Optional<String> image() {
        // The roles of such data are those of text.
        if (schema.find(RowTask.COMPLETION, "response", "output").isPresent()) {
            return schema.find(RowTask.COMPLETION)
                    .filter(column -> schema.find(RowTask.PROMPT).isEmpty());
        }
        return schema.find(IMAGE, "img", "image_bytes")
                .or(() -> schema.names().stream()
                        .filter(name -> isImageStruct(schema.sample(name)))
                        .findFirst())
                .or(() -> schema.find("content", "bytes"))
                .or(this::fileName)
                .filter(column -> !schema.sample(column).isNumber())
                .filter(column ->
                        !schema.sample(column).asText().toLowerCase(Locale.ROOT).startsWith("http"));
    }

    private static boolean isImageStruct(JsonNode sample) {
        return sample.has("bytes") || sample.has("nChannels");
    }
}
