package org.waggle.executor.prompt;

import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.executor.tokenizer.Tokenizer;

/** Finds what makes a model's input differ from what its user is likely to expect. */
public record PromptInspection(Prompts prompts) {
    /** Whether the chat template is applied to a problem. */
    public boolean usesTemplate(Problem problem) {
        return prompts.usesTemplate(problem);
    }

    /** Whether a text prompt has already been rendered by the model's chat template. */
    public boolean isRendered(Problem problem) {
        return prompts.isRendered(problem);
    }

    /** Returns the first special token in a problem's messages or in further texts, if they go through the template. */
    public Optional<String> controlToken(Problem problem, Stream<String> further) {
        String messages =
                problem.chat().isEmpty() ? problem.prompt() : problem.chat().json();
        return Stream.concat(Stream.of(messages), further)
                .filter(text -> usesTemplate(problem))
                .flatMap(text -> prompts.tokenizer().specialTokens().firstIn(text).stream())
                .findFirst();
    }

    /** Returns the EOS token if a plain completion has only whitespace after it, so that a second one is appended. */
    public Optional<String> repeatedEos(Problem problem, Stream<String> completions) {
        if (usesTemplate(problem) || prompts.isEncoder()) {
            return Optional.empty();
        }
        Tokenizer tokenizer = prompts.tokenizer();
        String eos = tokenizer.decodeVerbatim(new int[] {tokenizer.endOfSequence()});
        return completions.anyMatch(
                        text -> !text.endsWith(eos) && text.stripTrailing().endsWith(eos))
                ? Optional.of(eos)
                : Optional.empty();
    }

    /** Returns the token with which the template ends a problem's reply, if generation does not stop there. */
    public Optional<String> endOfTurnWithoutStop(Problem problem) {
        if (!usesTemplate(problem) && !isRendered(problem)) {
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
