package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.message.Term;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.text.tokenizer.Passage;

/**
 * Puts a problem's images into its prompt, in the steps of transformers' processors: the chat template writes a
 * placeholder for each, that is {@link #expanded} to the image's layout, and the text is tokenized. The image tokens
 * then get their {@link ImageIds}. For a problem without images, no step changes anything.
 */
final class PromptImages {
    /** The JSON key that marks a chat with images, which the processor's chat template renders. */
    private static final String KEY = "shows_images";

    private final ImageProcessor processor;
    private final String problem;
    private final List<byte[]> files;
    private final List<Vision.Layout> layouts;

    /**
     * Reads the headers of a problem's images.
     *
     * @throws RunException if the model reads no images, or a file is not an image of a supported size
     */
    PromptImages(ImageProcessor processor, Problem problem) {
        this.processor = processor;
        this.problem = problem.id();
        this.files = ProblemImages.of(problem);
        this.layouts = files.isEmpty() ? List.of() : each(processor.vision()::layout);
    }

    private <R> List<R> each(Function<byte[], R> read) {
        List<R> results = new ArrayList<>();
        for (byte[] file : files) {
            try {
                results.add(read.apply(file));
            } catch (RunException e) {
                throw e.withSuffix(" (image %d%s)".formatted(results.size() + 1, Term.OF_PROBLEM.of(problem)));
            }
        }
        return results;
    }

    /** Whether {@link #placed} has marked a chat. */
    static boolean areIn(JsonNode chat) {
        return chat.has(KEY);
    }

    /**
     * Prepares a problem's chat for its images, in place. If it shows none yet, {@link ImageMessages#place} decides
     * where.
     */
    static ObjectNode placed(ObjectNode chat, ImageProcessor processor, Problem problem) {
        if (!ProblemImages.any(problem)) {
            return chat;
        }
        JsonNode messages = chat.path(Chats.MESSAGES);
        String placeholder = processor.vision().placeholder();
        int images = ProblemImages.count(problem);
        if (ImageMessages.parts(messages).isEmpty()
                && (ImageMessages.marks(messages) == images
                        || !messages.toString().contains(placeholder))) {
            ImageMessages.place(messages, images);
        }
        return chat.put(KEY, true);
    }

    /**
     * Decodes the images, and checks that a problem without any has no placeholder either.
     *
     * @param prompt renders the prompt; called only for a model that reads images
     */
    void validate(Supplier<String> prompt) {
        processor.supported().ifPresent(vision -> {
            requirePlaceholders(vision, prompt.get());
            each(file -> {
                vision.validate(file);
                return true;
            });
        });
    }

    /** Returns a rendered prompt after checking that it has one placeholder for each image. */
    String counted(String prompt) {
        if (!files.isEmpty()) {
            requirePlaceholders(processor.vision(), prompt);
        }
        return prompt;
    }

    private void requirePlaceholders(Vision vision, String prompt) {
        String placeholder = vision.placeholder();
        int count = (prompt.length() - prompt.replace(placeholder, "").length()) / placeholder.length();
        if (count != files.size()) {
            throw RunException.input(
                    "Invalid prompt%s: it has %d image%s and %d placeholder%s (must have one for each"
                            + " image: a content part {\"type\": \"image\"} that the chat template renders, or the"
                            + " text %s)",
                    Term.OF_PROBLEM.of(problem),
                    files.size(),
                    files.size() == 1 ? "" : "s",
                    count,
                    count == 1 ? "" : "s",
                    placeholder);
        }
    }

    /**
     * Replaces the leading placeholders by the images' layouts. The text may be a part of the prompt, or go on with a
     * completion, in which a placeholder is an ordinary token.
     */
    String expanded(String text) {
        if (files.isEmpty()) {
            return text;
        }
        String placeholder = processor.vision().placeholder();
        StringBuilder expanded = new StringBuilder();
        int done = 0;
        for (Vision.Layout layout : layouts) {
            int at = text.indexOf(placeholder, done);
            if (at >= 0) {
                expanded.append(text, done, at).append(layout.text());
                done = at + placeholder.length();
            }
        }
        return expanded.append(text, done, text.length()).toString();
    }

    /** Returns the tokens of an {@link #expanded} prompt, which has no other image tokens, with the images' ids. */
    int[] inPrompt(int[] tokens) {
        if (!files.isEmpty()) {
            int token = processor.vision().imageToken();
            long found = IntStream.of(tokens).filter(id -> id == token).count();
            if (found != positions()) {
                throw mismatch(found);
            }
        }
        return in(tokens);
    }

    /** Returns the tokens of an {@link #expanded} text with the images' ids. */
    int[] in(int[] tokens) {
        return in(List.of(new Passage(tokens, false))).get(0).tokens();
    }

    /** Returns the passages of an {@link #expanded} text with the images' ids. */
    List<Passage> in(List<Passage> passages) {
        if (files.isEmpty()) {
            return passages;
        }
        Vision vision = processor.vision();
        PrimitiveIterator.OfInt ids = IntStream.range(0, files.size())
                .flatMap(i -> IntStream.of(ImageIds.of(
                        files.get(i), vision.settings(), layouts.get(i).tokens())))
                .iterator();
        long found = 0;
        List<Passage> placed = new ArrayList<>();
        for (Passage passage : passages) {
            int[] tokens = passage.tokens().clone();
            for (int i = 0; i < tokens.length && ids.hasNext(); i++) {
                if (tokens[i] == vision.imageToken()) {
                    tokens[i] = ids.nextInt();
                    found++;
                }
            }
            placed.add(new Passage(tokens, passage.said()));
        }
        if (ids.hasNext()) {
            throw mismatch(found);
        }
        return placed;
    }

    private long positions() {
        return layouts.stream().mapToLong(Vision.Layout::tokens).sum();
    }

    private RunException mismatch(long found) {
        return RunException.input(
                "Invalid prompt%s: its images take %d tokens, but token %d occurs %d times (remove that"
                        + " token from the text, and check that config.json names the tokenizer's image token)",
                Term.OF_PROBLEM.of(problem), positions(), processor.vision().imageToken(), found);
    }
}
