package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.image.Vision;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Detects likely surprises in a model's input, such as special tokens in messages or a missing stop token. */
public record PromptInspection(Prompts prompts) {
    /** The start of a message about what {@link #omitted} returns. */
    public static final String OMITS = "the model's chat template leaves out ";

    /**
     * Describes the parts of a valid problem that the chat template omits, each with a remedy.
     *
     * @param isCompleted whether a completion follows the prompt, as in supervised training
     */
    public List<String> omitted(Problem problem, boolean isCompleted) {
        return isCompleted ? prompts.omittedWhenCompleted(problem) : prompts.omitted(problem);
    }

    /** Returns the name of a tool call's argument that reaches the template as null, if a problem has one. */
    public Optional<String> nullArgument(Problem problem) {
        return new StoredChats(prompts, problem)
                .chats().stream()
                        .flatMap(chat -> OpenAiToolCalls.functions(chat).stream())
                        .flatMap(call -> call.path(OpenAiToolCalls.ARGUMENTS).properties().stream())
                        .filter(argument -> argument.getValue().isNull())
                        .map(Map.Entry::getKey)
                        .findFirst();
    }

    /** Whether the chat template is applied to a problem. */
    public boolean usesTemplate(Problem problem) {
        return prompts.usesTemplate(problem);
    }

    /** Returns whether the chat template reads the clock when it renders a problem. */
    public boolean usesDate(Problem problem) {
        return usesTemplate(problem) && readsClock(prompts.chat(problem));
    }

    /** Returns the template variable that overrides the date, if there is one. */
    public Optional<String> dateVariable(Problem problem) {
        return prompts.template().optional().stream()
                .filter(name -> !readsClock(prompts.chat(problem).put(name, "")))
                .findFirst();
    }

    private boolean readsClock(ObjectNode chat) {
        RecordingClock asked = new RecordingClock(Prompts.DAY);
        prompts.render(chat, asked);
        return asked.wasRead();
    }

    /** Whether the chat template names a role, and does not merely print whichever one it gets. */
    public boolean namesRole(String role) {
        return prompts.template().quotes(role);
    }

    /** Whether a text prompt has already been rendered by the model's chat template. */
    public boolean isRendered(Problem problem) {
        return prompts.isRendered(problem);
    }

    /** Whether a prompt is used as it is, and so goes without the model's system message. */
    public boolean bypassesSystemMessage(Problem problem) {
        return prompts.isRendered(problem) && prompts.hasSystemMessage();
    }

    /**
     * Returns the first special token whose text occurs in a problem's messages or in {@code further}; empty if there
     * is none, or if the problem does not use the chat template.
     */
    public Optional<String> controlToken(Problem problem, Stream<String> further) {
        String messages =
                problem.chat().isEmpty() ? problem.prompt() : problem.chat().json();
        return Stream.concat(Stream.of(messages), further)
                .filter(text -> usesTemplate(problem))
                .map(text -> ProblemImages.any(problem) ? withoutImageTokens(text) : text)
                .flatMap(text -> prompts.tokenizer().specialTokens().firstIn(text).stream())
                .findFirst();
    }

    /**
     * Replaces the tokens that stand for images by a word, in a text that is quoted to a model which reads images.
     *
     * @throws org.waggle.common.failure.RunException if the model reads none
     */
    public String withoutImageTokens(String text) {
        Vision vision = prompts.processor().vision();
        String token = prompts.tokenizer().decodeVerbatim(new int[] {vision.imageToken()});
        return text.replace(vision.placeholder(), "[image]").replace(token, "[image]");
    }

    /** Returns the token with which the template ends the assistant's turn, if that token does not stop generation. */
    public Optional<String> endOfTurnWithoutStop(Problem problem) {
        return usesTemplate(problem) || isRendered(problem) ? endOfTurnWithoutStop() : Optional.empty();
    }

    /** As {@link #endOfTurnWithoutStop(Problem)} for any conversation; empty if the model has no chat template. */
    public Optional<String> endOfTurnWithoutStop() {
        if (!prompts.hasTemplate()) {
            return Optional.empty();
        }
        Tokenizer tokenizer = prompts.tokenizer();
        String end = prompts.template().markers().afterReply();
        return tokenizer
                .specialTokens()
                .firstIn(end)
                .filter(token -> IntStream.of(tokenizer.encode(end)).noneMatch(tokenizer::ends));
    }
}
