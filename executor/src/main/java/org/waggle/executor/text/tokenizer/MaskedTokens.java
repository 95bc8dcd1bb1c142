package org.waggle.executor.text.tokenizer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;

/**
 * A sequence with its loss mask.
 *
 * @param ids token ids, [tokens]; negative at the positions of an image
 * @param mask true where a token counts in the loss, [tokens]; the first never does, as nothing predicts it
 */
public record MaskedTokens(int[] ids, boolean[] mask) {

    /**
     * Returns a sequence whose loss mask selects the positions that satisfy {@code isTrained}, except those of an
     * image, which is given and not predicted.
     */
    public static MaskedTokens of(int[] ids, IntPredicate isTrained) {
        boolean[] mask = new boolean[ids.length];
        IntStream.range(0, ids.length).forEach(i -> mask[i] = ids[i] >= 0 && isTrained.test(i));
        return new MaskedTokens(ids, mask);
    }

    /** Joins passages. */
    public static MaskedTokens of(List<Passage> passages) {
        return joined(passages.stream()
                .map(passage -> of(passage.tokens(), i -> passage.said()))
                .toList());
    }

    /** Returns a sequence whose loss mask selects the tokens from index {@code first} to the end. */
    public static MaskedTokens trainedFrom(int[] ids, int first) {
        return of(ids, i -> i >= first);
    }

    /** Concatenates sequences. */
    public static MaskedTokens joined(List<MaskedTokens> parts) {
        return ofSigned(parts.stream().flatMapToLong(MaskedTokens::signed).toArray());
    }

    /** Returns the sequences stored with a problem; empty if it is tokenized on use. */
    public static List<MaskedTokens> storedIn(Problem problem) {
        List<MaskedTokens> sequences = new ArrayList<>();
        for (JsonNode stored : ReservedExtra.json(problem, ReservedExtra.TOKENS)) {
            sequences.add(ofSigned(IntStream.range(0, stored.size())
                    .mapToLong(i -> stored.get(i).longValue())
                    .toArray()));
        }
        return sequences;
    }

    /** Returns a problem that trains on these sequences. */
    public static Problem store(List<MaskedTokens> sequences, Problem problem) {
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        sequences.forEach(sequence -> sequence.signed().forEach(json.addArray()::add));
        return ReservedExtra.with(problem, ReservedExtra.TOKENS, json.toString());
    }

    /** Returns the ids as unsigned numbers, with each token that is masked out of the loss as {@code -1 - id}. */
    private LongStream signed() {
        return IntStream.range(0, ids.length)
                .mapToLong(i -> mask[i] ? Integer.toUnsignedLong(ids[i]) : ~Integer.toUnsignedLong(ids[i]));
    }

    private static MaskedTokens ofSigned(long[] signed) {
        return of(
                LongStream.of(signed).mapToInt(id -> (int) (id < 0 ? ~id : id)).toArray(), i -> signed[i] >= 0);
    }

    /** Returns the number of tokens. */
    public int length() {
        return ids.length;
    }

    /** Returns the tokens in {@code [from, to)}. */
    public MaskedTokens slice(int from, int to) {
        return new MaskedTokens(Arrays.copyOfRange(ids, from, to), Arrays.copyOfRange(mask, from, to));
    }

    /**
     * Drops the tokens outside {@code [from, to)}.
     *
     * @throws RunException if one belongs to an image: a part of it cannot be embedded, and the text may refer to it
     */
    public MaskedTokens truncated(int from, int to) {
        if (IntStream.range(0, ids.length).anyMatch(i -> ids[i] < 0 && (i < from || i >= to))) {
            throw RunException.input(
                    "Cannot truncate %d tokens to %d: that would cut an image (raise the length limit, or set smaller"
                            + " sizes in the model's key images)",
                    ids.length, to - from);
        }
        return slice(from, to);
    }

    /** Returns the position of the first token in the loss, or the length if there is none. */
    public int firstTrained() {
        return IntStream.range(1, ids.length).filter(i -> mask[i]).findFirst().orElse(ids.length);
    }

    /** Whether any token counts in the loss. */
    public boolean isTrained() {
        return firstTrained() < ids.length;
    }
}
