package org.waggle.driver.dataset.image;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.format.Fingerprint;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * The images of a row that {@link ImageRows} has decoded. Any other row has none.
 *
 * @param row the row's columns
 */
public record RowImages(JsonNode row) {
    /** The internal column of a row that has images or placeholders. */
    public static final String COLUMN = "waggle_images";

    /** In {@link #COLUMN}, the references in the column of images, in order. */
    static final String LISTED = "listed";

    /** In {@link #COLUMN}, each reference's file. */
    static final String FILES = "files";

    /** In {@link #COLUMN}, the top-level columns in which references have replaced images. */
    static final String REPLACED = "replaced";

    /** Returns the size of the row's files. */
    public long bytes() {
        return Json.elements(part(FILES))
                .mapToLong(file -> ((BinaryNode) file).binaryValue().length)
                .sum();
    }

    private JsonNode part(String name) {
        return row.path(COLUMN).path(name);
    }

    /**
     * Returns the row's problem with its images, which its id then depends on. As in TRL, the column's images fill the
     * placeholders in order; without any, see {@link ImageMessages#place}.
     *
     * @throws BadRow if the numbers of images and placeholders differ, or an image is not in the prompt
     */
    public Problem addedTo(Problem problem) throws BadRow {
        if (!row.has(COLUMN)) {
            return problem;
        }
        List<String> shown = Json.elements(part(LISTED)).map(JsonNode::asText).toList();
        Chat chat = problem.chat();
        String prompt = problem.prompt();
        if (!chat.isEmpty()) {
            ObjectNode tree = Chats.tree(chat);
            JsonNode messages = tree.path(Chats.MESSAGES);
            int marks = ImageMessages.marks(messages);
            shown = placed(messages, shown);
            prompt = ImageMessages.marks(messages) < marks ? prompt.replace(ImageMessages.MARK, "") : prompt;
            chat = new Chat(tree.toString());
        }
        requireInPrompt(problem, shown);
        if (shown.isEmpty()) {
            return problem;
        }
        String id = Fingerprint.of(problem.id() + shown).name();
        return ProblemImages.with(
                new Problem(id, prompt, chat, problem.answer(), problem.extra()),
                shown.stream()
                        .map(image -> ((BinaryNode) part(FILES).path(image)).binaryValue())
                        .toList());
    }

    /** Leaves one bare placeholder for each image in the messages, and returns the images' references in order. */
    private static List<String> placed(JsonNode messages, List<String> listed) throws BadRow {
        List<String> own = ImageMessages.parts(messages).stream()
                .map(part -> part.path(ImageMessages.IMAGE).asText())
                .toList();
        long open = own.stream().filter(ImageFile.REFERENCE::equals).count();
        if (own.isEmpty() && !listed.isEmpty()) {
            int marks = ImageMessages.marks(messages);
            if (marks > 0 && marks != listed.size()) {
                throw mismatch(listed.size(), marks, ImageMessages.MARK + " in the user's messages");
            }
            ImageMessages.place(messages, listed.size());
        } else if (open != listed.size() && !own.equals(listed)) {
            // Many datasets repeat the images of their messages in a column, which adds nothing.
            throw mismatch(listed.size(), open, "part of type image that has none");
        }
        Json.elements(messages)
                .filter(ImageMessages::hasImage)
                .forEach(message -> message.path(Chats.CONTENT).forEach(RowImages::strip));
        Iterator<String> next = listed.iterator();
        return own.isEmpty()
                ? listed
                : own.stream()
                        .map(image -> image.equals(ImageFile.REFERENCE) ? next.next() : image)
                        .toList();
    }

    private static BadRow mismatch(int images, long placeholders, String placeholder) {
        return new BadRow(
                "it has %d image%s for %d placeholder%s (must have one image for each %s)",
                images, images == 1 ? "" : "s", placeholders, placeholders == 1 ? "" : "s", placeholder);
    }

    /** Templates test which keys a part has, and Arrow gives every part the keys of all others. */
    private static void strip(JsonNode value) {
        if (!(value instanceof ObjectNode part)) {
            return;
        }
        if (part.path(ImageMessages.TYPE).asText().equals(ImageMessages.IMAGE)) {
            part.retain(ImageMessages.TYPE);
        } else if (part.path(ImageMessages.TEXT).isTextual()) {
            part.retain(ImageMessages.TYPE, ImageMessages.TEXT).put(ImageMessages.TYPE, ImageMessages.TEXT);
        }
    }

    private void requireInPrompt(Problem problem, List<String> shown) throws BadRow {
        boolean isInCompletion = Stream.of(ReservedExtra.REPLY, ReservedExtra.CHOSEN, ReservedExtra.REJECTED)
                .anyMatch(key -> problem.extra().getOrDefault(key, "").contains(ImageFile.REFERENCE));
        if (isInCompletion || !shown.containsAll(RowValues.names(part(FILES)))) {
            throw new BadRow("it has an image after its prompt (must be in a user message before the completion)");
        }
    }

    /**
     * Returns the row's exact values and types with references in place of its images.
     *
     * @param typed see {@link org.waggle.driver.dataset.reader.RowDecoder#typed}
     */
    public ObjectNode referencedIn(ObjectNode typed) {
        if (part(REPLACED).isEmpty() || typed.isEmpty()) {
            return typed;
        }
        ObjectNode copy = parsed(typed);
        List<String> replaced =
                Json.elements(part(REPLACED)).map(JsonNode::asText).toList();
        ObjectNode values = (ObjectNode) copy.path("values");
        replaced.stream().filter(values::has).forEach(column -> values.set(column, row.get(column)));
        // A reference is text, whatever type its image had.
        ArrayNode fields = (ArrayNode) copy.path("schema").path("fields");
        List<JsonNode> kept = Json.elements(fields)
                .filter(field -> !replaced.contains(field.path("name").asText()))
                .toList();
        fields.removeAll().addAll(kept);
        return copy;
    }

    private static ObjectNode parsed(ObjectNode typed) {
        try {
            return (ObjectNode) LineDecoder.JSON.readTree(typed.toString());
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Cannot read the JSON that Spark wrote for a row", e);
        }
    }
}
