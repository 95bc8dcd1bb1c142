package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.node.ArrayNode;
import org.waggle.common.data.Problem;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.executor.text.tokenizer.EncodedTexts;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Tokenizes a prompt and its completion as the input of an encoder. */
final class EncoderTexts {
    private EncoderTexts() {}

    static EncodedTexts of(Prompts prompts, EncoderInput input, Problem problem, String text) {
        // Refuses images, which no encoder reads.
        prompts.images(problem);
        if (prompts.usesTemplate(problem)) {
            int[] ids = prompts.whole(problem, text);
            return new EncodedTexts(ids, new int[ids.length], new int[ids.length]);
        }
        Tokenizer tokenizer = prompts.tokenizer();
        ArrayNode messages = ChatJson.completion(problem, text);
        String completion = Transcript.ofCompletion(messages);
        return switch (input) {
            case AUTO, PAIR -> tokenizer.encodePair(prompts.text(problem), completion);
            case JOINED ->
                tokenizer.encodePair(
                        prompts.isChat(problem)
                                ? prompts.render(prompts.chat(problem, messages))
                                : problem.prompt() + completion,
                        "");
            case COMPLETION -> tokenizer.encodePair(completion, "");
        };
    }
}
