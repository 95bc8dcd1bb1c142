package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.schema.ColumnTemplate;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.rollout.inference.InferenceModel;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The model and the prompts of {@code waggle generate}. */
final class PromptArguments {
    @Parameters(
            arity = "0..*",
            paramLabel = "[RUN|DIR] PROMPT",
            description =
                    "A model folder, a Hub id, or a run folder (uses its final model), unless --model is set;"
                            + " then the prompts, which are formatted as in training, or with a published model's chat template.")
    private List<String> words = List.of();

    @Option(
            names = "--model",
            paramLabel = "RUN|DIR",
            description = "Model folder, Hub id or run folder; alternative to the first argument.")
    private @Nullable String model;

    @Option(
            names = "--prompt",
            paramLabel = "TEXT",
            description = "Plain text to continue, without a chat template; may be repeated.")
    private List<String> prompts = List.of();

    @Option(
            names = "--chat",
            paramLabel = "TEXT",
            description = "User message, formatted with the model's chat template; may be repeated.")
    private List<String> chats = List.of();

    /** Returns the model or the run. */
    String source() {
        if (model == null && words.isEmpty()) {
            throw RunException.input("Missing value: a model or a run folder (first argument, or --model)");
        }
        return model == null ? words.get(0) : model;
    }

    /** Returns the arguments in the template of the model's training, and then the texts of {@code --prompt}. */
    List<String> texts(InferenceModel saved) {
        String trained = saved.columns().getOrDefault(RowTask.PROMPT, "");
        return Stream.concat(
                        words.stream().skip(model == null ? 1 : 0).map(text -> inTemplate(trained, text)),
                        prompts.stream())
                .toList();
    }

    private static String inTemplate(String column, String text) {
        List<String> paths = ColumnTemplate.paths(column);
        if (paths.size() > 1) {
            throw RunException.input(
                    "Cannot format the prompt as in training: its template has several columns (write it out, and pass"
                            + " it with --chat, or with --prompt to a plain model: %s)",
                    new TextNode(column));
        }
        return ColumnTemplate.is(column) ? ColumnTemplate.filled(column, Map.of(paths.get(0), text)) : text;
    }

    List<Problem> problems(InferenceModel saved) {
        List<String> texts = texts(saved);
        if (texts.isEmpty() == chats.isEmpty()) {
            throw RunException.input(
                    texts.isEmpty()
                            ? "Missing value: a prompt (an argument, --prompt or --chat)"
                            : "Invalid --chat: cannot be combined with plain-text prompts");
        }
        List<String> said = chats.isEmpty() ? texts : chats;
        return said.stream().map(text -> new Problem(text, text, "", Map.of())).toList();
    }

    boolean hasChats() {
        return !chats.isEmpty();
    }

    boolean hasPlainTexts() {
        return !prompts.isEmpty();
    }
}
