package org.waggle.driver.dataset.validation;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.executor.learn.gradient.CompletionEncoder;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.task.RowTask;

/**
 * The token counts of a problem as training will see it.
 *
 * @param prompt tokens of the prompt
 * @param total tokens of the prompt and its longest stored completion
 */
record ProblemLength(int prompt, int total) {
    private static final Seed ANY = new Seed(0);
    private static final int LONGEST_TOKEN = 256;

    /**
     * Tokenizes a problem.
     *
     * @throws RunException if the model's tokenizer or chat template cannot represent it
     */
    static ProblemLength of(ModelSpec model, RowTask settings, Problem problem) {
        CompletionEncoder encoder = new CompletionEncoder(TokenizerCache.prompts(model));
        encoder.prompts().validate(problem);
        int prompt = encoder.prompts().tokens(problem).length;
        List<TrainingSequence> sequences = new ArrayList<>();
        if (problem.extra().containsKey(RowTask.COMPLETION)) {
            sequences.add(encoder.conversation(problem, settings.demonstration(problem, ANY)));
        }
        if (problem.extra().keySet().containsAll(List.of(RowTask.CHOSEN, RowTask.REJECTED))) {
            sequences.addAll(encoder.pair(problem, settings.preference(problem, ANY)));
        }
        return new ProblemLength(
                prompt,
                sequences.stream().mapToInt(TrainingSequence::totalLength).reduce(prompt, Math::max));
    }

    /** Returns the characters of a problem's prompt and its longest stored completion. */
    static long characters(Problem problem) {
        long completion = Stream.of(RowTask.COMPLETION, RowTask.CHOSEN, RowTask.REJECTED)
                .mapToLong(role -> problem.extra().getOrDefault(role, "").length())
                .reduce(0, Math::max);
        return completion
                + Math.max(problem.prompt().length(), problem.chat().json().length());
    }

    /**
     * Returns the character count above which a problem counts as too long without being tokenized. Tokenizing such a
     * text could take gigabytes.
     */
    static long maxCharacters(int tokens) {
        return Math.max(1_000_000, (long) LONGEST_TOKEN * tokens);
    }

    /**
     * Returns these token counts with the total raised, if necessary, to fit the reference answer as the completion.
     * SFT trains on that answer if a row has no completion.
     */
    ProblemLength withAnswer(ModelSpec model, Problem problem) {
        int tokens = new CompletionEncoder(TokenizerCache.prompts(model))
                .conversation(problem, problem.answer())
                .totalLength();
        return new ProblemLength(prompt, Math.max(total, tokens));
    }
}
