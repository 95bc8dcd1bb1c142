package org.waggle.executor.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.data.TrainingSequence;

/**
 * The sequences of one forward pass, and which of their tokens to score. Sequences that share a prompt form a family,
 * whose prompt is computed once. Input tokens are packed without padding. A completion's last token is not an input,
 * because nothing is predicted from it.
 *
 * @param packing the tokens, which {@link #of} packs
 * @param source the extra inputs for policies that need more than token ids. Outside training, they contain no
 *     sequences
 * @param returnsHiddenStates whether the scores include the hidden states of the scored tokens
 * @param teacher the model that the policy is compared with on this batch, if any
 * @param dropout the dropout of this batch's passes
 * @param turn the batch's place among those that run at the same time
 */
public record TokenBatch(
        Packing packing,
        Source source,
        boolean returnsHiddenStates,
        Optional<Teacher> teacher,
        Dropout dropout,
        Turn turn) {
    /** What the copies of a batch share. */
    record Packing(List<Family> families, int[] plan, int[] sizes, int[] predictors, int[] targets) {}

    /**
     * Completions that share a prompt.
     *
     * @param prompt token ids, at least one
     * @param completions token ids, of any length; all of them are scored
     */
    public record Family(int[] prompt, List<int[]> completions) {
        public Family {
            if (prompt.length == 0) {
                throw new IllegalArgumentException(
                        "Invalid prompt: 0 tokens (must be >= 1: a first token has nothing before it)");
            }
            completions = List.copyOf(completions);
        }
    }

    /**
     * Extra inputs for a policy that needs more than token ids, such as a diffusion model.
     *
     * @param sequences in the order in which they are scored
     * @param passTokens {@code micro-batch-tokens}, which a single training item may exceed
     * @param reference the reference policy's {@link TokenScores#means}; empty without one
     */
    public record Source(List<TrainingSequence> sequences, int passTokens, float[][] reference) {
        private static final Source NONE = new Source(List.of(), 1, new float[0][]);
    }

    /**
     * Returns a copy of this batch that carries the training sequences it was built from, for policies that need more
     * than token ids.
     */
    public TokenBatch with(Source other) {
        return new TokenBatch(packing, other, returnsHiddenStates, teacher, dropout, turn);
    }

    /** Returns a copy of this batch whose passes apply dropout to the inputs of a text model's adapter. */
    public TokenBatch with(Dropout other) {
        return new TokenBatch(packing, source, returnsHiddenStates, teacher, other, turn);
    }

    /** Returns a copy of this batch that adds its gradient in this turn. */
    public TokenBatch with(Turn other) {
        return new TokenBatch(packing, source, returnsHiddenStates, teacher, dropout, other);
    }

    /**
     * Returns a copy of this batch that requests hidden states: a decoder appends its {@link TextShape#hidden} final
     * hidden states to {@link TokenScores#values}, and backpropagates their derivatives.
     */
    public TokenBatch withHiddenStates() {
        return new TokenBatch(packing, source, true, teacher, dropout, turn);
    }

    /** Returns a copy of this batch whose scores include {@link TokenScores#teacher}. Only language models take it. */
    public TokenBatch withTeacher(Teacher other) {
        return new TokenBatch(packing, source, returnsHiddenStates, Optional.of(other), dropout, turn);
    }

    /** Creates a batch of one or more families; tokens are scored in the order given. */
    public static TokenBatch of(List<Family> families) {
        if (families.isEmpty()) {
            throw new IllegalArgumentException("Invalid batch: 0 sequences (must be >= 1)");
        }
        return new TokenBatch(
                new Packer(families).pack(), Source.NONE, false, Optional.empty(), Dropout.NONE, Turn.ALONE);
    }

    /**
     * Creates a batch that scores each sequence's tokens from a given index on. Prompts are not shared.
     *
     * @param firstScored for each sequence the index of the first token to score, from 1 to its length
     */
    public static TokenBatch of(List<int[]> sequences, int[] firstScored) {
        List<Family> families = new ArrayList<>();
        for (int[] sequence : sequences) {
            int first = firstScored[families.size()];
            if (first < 1 || first > sequence.length) {
                throw new IllegalArgumentException(
                        "Invalid first scored token: %d (must be in [1, %d]: the first token has nothing before it)"
                                .formatted(first, sequence.length));
            }
            families.add(new Family(
                    Arrays.copyOf(sequence, first), List.of(Arrays.copyOfRange(sequence, first, sequence.length))));
        }
        return of(families);
    }

    /**
     * Returns this batch's tokens for a model with fewer embeddings, which reads its last one for the ids that it
     * lacks.
     */
    public TokenBatch within(int vocabulary) {
        IntPredicate isKnown = id -> id < vocabulary || ImageIds.isImage(id);
        UnaryOperator<int[]> known = ids -> Arrays.stream(ids)
                .map(id -> isKnown.test(id) ? id : vocabulary - 1)
                .toArray();
        return tokens().allMatch(id -> isKnown.test((int) id))
                ? this
                : of(packing.families.stream()
                        .map(family -> new Family(
                                known.apply(family.prompt()),
                                family.completions().stream().map(known).toList()))
                        .toList());
    }

    /** Number of scored tokens N. */
    public int scored() {
        return packing.targets.length;
    }

    /** Returns the prompts with their completions, in batch order. */
    public List<Family> families() {
        return packing.families;
    }

    /** Returns the number of computed tokens in the longest sequence. */
    public int longest() {
        return 1 + Arrays.stream(packing.plan, computed(), 2 * computed()).max().orElseThrow();
    }

    /** All tokens that the model reads or predicts. */
    public LongStream tokens() {
        return LongStream.concat(
                Arrays.stream(packing.plan).limit(computed()).mapToLong(token -> token),
                Arrays.stream(packing.targets).asLongStream());
    }

    /** Number of tokens T that the model computes. */
    public int computed() {
        return packing.sizes[0];
    }

    /** Returns the id of one of the {@link #computed} tokens. */
    public int id(int token) {
        return packing.plan[token];
    }

    /** Returns the index of the token that each computed token follows, or -1 for the first of a sequence, [T]. */
    public int[] previous() {
        return PackedTokens.previous(packing.plan, packing.sizes);
    }

    /** Returns where the roots and then the branches are among the computed tokens. */
    public List<PackedTokens.Extent> extents() {
        return PackedTokens.extents(packing.plan, packing.sizes);
    }

    /** Returns the packed input; see {@link PackedTokens#plan}. */
    public int[] plan() {
        return packing.plan;
    }

    /** Returns the packed input's dimensions; see {@link PackedTokens#sizes}. */
    public int[] sizes() {
        return packing.sizes;
    }

    /**
     * Returns [2, N]: for each scored token, the packed index of the token that predicts it, and its own id, which is 0
     * for the {@link #scoredImageTokens}.
     */
    public int[] selection() {
        return Padding.pairs(
                packing.predictors,
                Arrays.stream(packing.targets)
                        .map(id -> ImageIds.isImage(id) ? 0 : id)
                        .toArray());
    }

    /**
     * Returns the indices of the scored tokens that belong to an image, as in a later turn of a chat. An image is given
     * rather than predicted, so the LM head's scores for them are 0, and have no gradient.
     */
    public int[] scoredImageTokens() {
        return IntStream.range(0, packing.targets.length)
                .filter(i -> ImageIds.isImage(packing.targets[i]))
                .toArray();
    }

    /** Packs all shared prompts first, then the completions that branch from them. */
    private static final class Packer {
        private final List<Family> families;
        private final PackedTokens packed = new PackedTokens();
        private final int[] predictors;
        private final int[] targets;
        private int next;

        Packer(List<Family> families) {
            this.families = families;
            int scored = families.stream()
                    .flatMap(family -> family.completions().stream())
                    .mapToInt(tokens -> tokens.length)
                    .sum();
            this.predictors = new int[scored];
            this.targets = new int[scored];
        }

        Packing pack() {
            int[] starts = families.stream().mapToInt(this::root).toArray();
            for (int family = 0; family < starts.length; family++) {
                int[] prompt = families.get(family).prompt();
                int fork = starts[family] + prompt.length - 1;
                for (int[] completion : families.get(family).completions()) {
                    score(completion, fork, isWhole(families.get(family)) ? fork + 1 : branch(family, completion));
                }
            }
            return new Packing(List.copyOf(families), packed.plan(), packed.sizes(), predictors, targets);
        }

        /** Returns whether a prompt has only one completion, in which case both are packed as a single sequence. */
        private static boolean isWhole(Family family) {
            return family.completions().size() == 1;
        }

        private int root(Family family) {
            int[] tokens = family.prompt();
            int length = tokens.length;
            if (isWhole(family)) {
                int[] completion = family.completions().get(0);
                tokens = Arrays.copyOf(tokens, length + completion.length);
                System.arraycopy(completion, 0, tokens, length, completion.length);
                length = Math.max(length, tokens.length - 1);
            }
            return packed.root(tokens, length);
        }

        private int branch(int root, int[] completion) {
            return packed.branch(root, completion, Math.max(0, completion.length - 1));
        }

        private void score(int[] completion, int fork, int rest) {
            for (int token = 0; token < completion.length; token++) {
                predictors[next] = token == 0 ? fork : rest + token - 1;
                targets[next++] = completion[token];
            }
        }
    }
}
