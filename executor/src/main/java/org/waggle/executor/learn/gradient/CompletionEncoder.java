package org.waggle.executor.learn.gradient;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.image.SequenceImages;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.Passage;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Tokenizes dataset completions into training sequences, each terminated as the model would end it. Advantages are 1,
 * and old log-probabilities 0.
 *
 * @param prompts the model's prompt format and tokenizer
 */
public record CompletionEncoder(Prompts prompts) {
    /** Returns a sequence in which every token of the completion is trained. */
    public TrainingSequence completion(Problem problem, String text) {
        return withImages(problem, List.of(sequence(prompts.reply(problem, text))))
                .get(0);
    }

    /** Like {@link #completion(Problem, String)}, for a completion that must fit in a context length. */
    TrainingSequence completion(Problem problem, String text, int maxPositions) {
        TrainingSequence reply = completion(problem, text);
        if (reply.totalLength() > maxPositions) {
            throw RunException.input(
                    "Invalid completion: %d tokens of problem %s (must fit in the context length %d)",
                    reply.totalLength(), problem.id(), maxPositions);
        }
        return reply;
    }

    /** Rejects a sequence that has no prompt or exceeds a context length; {@code kind} names it in the message. */
    static void requireFit(String kind, TrainingSequence sequence, Problem problem, int maxPositions) {
        int prompt = sequence.promptTokens().length;
        if (prompt == 0 || sequence.totalLength() > maxPositions) {
            throw RunException.input(
                    "Invalid %s: %d + %d tokens of problem %s (must fit in the context length %d)",
                    kind, prompt, sequence.tokens().length, problem.id(), maxPositions);
        }
    }

    /** Returns a sequence that trains on the completion and the earlier assistant turns, and masks the other turns. */
    public TrainingSequence conversation(Problem problem, String text) {
        return withImages(problem, List.of(truncated(problem, prompts.conversation(problem, text))))
                .get(0);
    }

    /**
     * Returns the training sequences of an SFT example. There are several if the example packs several dataset rows.
     */
    public List<TrainingSequence> demonstration(Problem problem, String text) {
        List<TrainingSequence> stored = stored(problem);
        return stored.isEmpty() ? List.of(conversation(problem, text)) : stored;
    }

    /** Returns the sequence of an unpaired completion, which is tokenized and truncated as one side of a pair is. */
    public TrainingSequence unpaired(Problem problem, String text) {
        return stored(problem).stream()
                .findFirst()
                .orElseGet(
                        () -> withImages(problem, List.of(side(problem, text))).get(0));
    }

    /** Returns the chosen and the rejected sequence of a pair. */
    public List<TrainingSequence> pair(Problem problem, Preference preference) {
        List<TrainingSequence> stored = stored(problem);
        if (!stored.isEmpty()) {
            return stored;
        }
        return withImages(
                problem,
                List.of(
                        side(ReservedExtra.side(problem, ReservedExtra.CHOSEN), preference.chosen()),
                        side(ReservedExtra.side(problem, ReservedExtra.REJECTED), preference.rejected())));
    }

    private TrainingSequence side(Problem problem, String text) {
        List<Passage> passages = new ArrayList<>(prompts.reply(problem, text));
        if (problem.extra().containsKey(ReservedExtra.TEMPLATE_TAIL)) {
            passages.add(new Passage(passages.remove(passages.size() - 1).tokens(), true));
        }
        return truncated(problem, passages);
    }

    private List<TrainingSequence> stored(Problem problem) {
        List<TrainingSequence> stored = MaskedTokens.storedIn(problem).stream()
                .map(tokens -> prompts.scored(tokens)
                        .map(CompletionEncoder::sequence)
                        .orElseGet(() -> sequence(tokens, tokens.firstTrained())))
                .toList();
        return stored.isEmpty() ? stored : withImages(problem, stored);
    }

    private static List<TrainingSequence> withImages(Problem problem, List<TrainingSequence> sequences) {
        Map<String, Attachment> images = SequenceImages.attachments(problem);
        return sequences.stream().map(sequence -> sequence.with(images)).toList();
    }

    private static TrainingSequence truncated(Problem problem, List<Passage> passages) {
        return LengthLimit.of(problem)
                .map(limit -> limit.cut(upToLastTrained(passages)))
                .map(tokens -> sequence(tokens, tokens.firstTrained()))
                .orElseGet(() -> sequence(passages));
    }

    private static MaskedTokens upToLastTrained(List<Passage> passages) {
        int end = passages.size();
        while (!passages.get(end - 1).said()) {
            end--;
        }
        return MaskedTokens.of(passages.subList(0, end));
    }

    /** Joins the passages, up to the last trained one, into a sequence whose prompt is the first passage. */
    private static TrainingSequence sequence(List<Passage> passages) {
        return sequence(upToLastTrained(passages), passages.get(0).tokens().length);
    }

    private static TrainingSequence sequence(MaskedTokens all, int promptTokens) {
        MaskedTokens rest = all.slice(promptTokens, all.length());
        float[] ones = new float[rest.length()];
        Arrays.fill(ones, 1);
        return new TrainingSequence(
                Arrays.copyOf(all.ids(), promptTokens), rest.ids(), new float[rest.length()], ones, rest.mask());
    }
}
