package org.waggle.driver.train.phase;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.PhaseRecipe;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * One sequence of a training example, as the model sees it.
 *
 * @param kind prompt, completion, chosen or rejected
 * @param tokens token ids, [tokens]
 * @param mask true where a token is predicted in the loss, or where a reward model's score is read, [tokens]
 * @param labels target of each masked token in a labelled phase, or of the whole completion if it trains the policy;
 *     otherwise empty
 */
public record ExampleSequence(String kind, int[] tokens, boolean[] mask, List<Float> labels) {
    /** Characters shown at each end of a long span. */
    private static final int EDGE = 600;

    /** Returns a copy that marks the first token as the scored one, which is where an encoder model's score is read. */
    ExampleSequence scoredAtStart() {
        boolean[] first = new boolean[tokens.length];
        first[0] = true;
        return new ExampleSequence(kind, tokens, first, labels);
    }

    static ExampleSequence prompt(int[] tokens) {
        return new ExampleSequence("prompt", tokens, new boolean[tokens.length], List.of());
    }

    static List<ExampleSequence> of(TrainingItem item, PhaseRecipe phase) {
        List<TrainingSequence> all = item.sequences();
        return all.size() == 1 || phase.signals().contains(TrainingSignal.DEMONSTRATIONS)
                ? all.stream()
                        .map(sequence -> of("completion", sequence, phase))
                        .toList()
                : List.of(of("chosen", all.get(0), phase), of("rejected", all.get(1), phase));
    }

    private static ExampleSequence of(String kind, TrainingSequence sequence, PhaseRecipe phase) {
        int[] tokens = IntStream.concat(IntStream.of(sequence.promptTokens()), IntStream.of(sequence.tokens()))
                .toArray();
        boolean[] mask = new boolean[tokens.length];
        boolean isFeedback = phase.signals().contains(TrainingSignal.FEEDBACK);
        boolean isLabelled = isFeedback || phase.signals().contains(TrainingSignal.LABELS);
        if (isLabelled || phase.objective().trainsWriter()) {
            System.arraycopy(sequence.trained(), 0, mask, sequence.promptTokens().length, sequence.trained().length);
        } else {
            mask[mask.length - 1] = true;
        }
        List<Float> labels = IntStream.range(0, sequence.tokens().length)
                .filter(token -> isLabelled && sequence.trained()[token])
                .limit(isFeedback ? 1 : Long.MAX_VALUE)
                .mapToObj(token -> sequence.advantage()[token])
                .toList();
        return new ExampleSequence(kind, tokens, mask, labels);
    }

    /** Formats the sequence as one line of text. Tokens that are trained on or scored appear in double brackets. */
    String line(Tokenizer tokenizer) {
        StringBuilder text = new StringBuilder();
        int from = 0;
        for (int to = 1; to <= tokens.length; to++) {
            if (to == tokens.length || mask[to] != mask[from]) {
                String span = Quote.ends(decoded(tokenizer, from, to), EDGE);
                text.append(mask[from] ? "[[" + span + "]]" : span);
                from = to;
            }
        }
        return "%s (%,d tokens%s): %s"
                .formatted(kind, tokens.length, labels.isEmpty() ? "" : ", labels " + labels, text);
    }

    /**
     * Decodes the tokens in {@code [from, to)} with the preceding token as context, because SentencePiece decoders drop
     * a leading space.
     */
    private String decoded(Tokenizer tokenizer, int from, int to) {
        int context = Math.max(0, from - 1);
        String before = tokenizer.decodeVerbatim(Arrays.copyOfRange(tokens, context, from));
        String both = tokenizer.decodeVerbatim(Arrays.copyOfRange(tokens, context, to));
        return both.startsWith(before)
                ? both.substring(before.length())
                : tokenizer.decodeVerbatim(Arrays.copyOfRange(tokens, from, to));
    }

    /** Adds this sequence to a JSON object, under the names that transformers uses. */
    ObjectNode addTo(ObjectNode json, Tokenizer tokenizer) {
        json.put("kind", kind).put("text", tokenizer.decodeVerbatim(tokens));
        ArrayNode ids = json.putArray("input_ids");
        ArrayNode lossMask = json.putArray("loss_mask");
        for (int i = 0; i < tokens.length; i++) {
            ids.add(tokens[i]);
            lossMask.add(mask[i] ? 1 : 0);
        }
        labels.forEach(label -> json.withArray("labels").add(label));
        return json;
    }
}
