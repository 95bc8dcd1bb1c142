package org.waggle.testbeds.letter;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.testbeds.SampledTask;

/**
 * A synthetic preference task in which each prompt letter and its successor form a target bigram: {@code cfk=} rewards
 * {@code cd}, {@code fg} and {@code kl}. The rule can only be learned from mediocre SFT completions, and from pairs of
 * such completions labelled by the Bradley-Terry model on the gold reward r* ({@link GoldLetters}).
 *
 * <pre>P(y1 over y2) = 1 / (1 + exp(r*(x, y2) - r*(x, y1)))</pre>
 *
 * <p>A reward model trained on the pairs can be compared with the gold reward throughout RL, as in "Scaling Laws for
 * Reward Model Overoptimization" (arXiv:2210.10760), whose gold reward is a larger reward model.
 */
@Doc("Synthetic preference data over letter strings. The gold-letters reward is the ground truth.")
public record LetterPreferences(
        @Default("3") @Doc("Letters per prompt, from 2 to 4.")
        int letters,

        @Default("\"{letters}=\"") @Doc("Prompt template with the placeholder {letters}.")
        String prompt,

        @Default("0") @Doc("Fraction of preference labels to flip, in [0, 1].")
        double labelNoise,

        long heldOut,

        @Default("0.1") @Doc("Fraction of letter sets to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    private static final int ALPHABET = 26;
    private static final int SHORTEST = 4;
    private static final int LONGEST = 16;
    /** Probability that a generated completion continues with a target bigram instead of a random letter. */
    private static final double PAIR_SHARE = 0.25;

    public LetterPreferences {
        Check.that(letters >= 2 && letters <= 4, "letters", letters, "must be from 2 to 4");
        PromptTemplate.check(prompt, "letters");
        Check.that(labelNoise >= 0 && labelNoise <= 1, "label-noise", labelNoise, "must be in [0, 1]");
        SampledTask.check(heldOut, heldOutShare, 0);
    }

    @Override
    public String draws() {
        return "letter-preferences";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        String asked = question(seed, split, this::sampleLetters);
        List<String> pairs = asked.chars()
                .mapToObj(letter -> letter((char) letter - 'a') + letter((char) letter - 'a' + 1))
                .toList();
        String best = IntStream.range(0, GoldLetters.LENGTH / 2)
                .mapToObj(index -> pairs.get(index % pairs.size()))
                .collect(Collectors.joining());
        return new Problem(
                asked,
                new PromptTemplate(prompt).filled(Map.of("letters", asked)),
                best,
                Map.of(GoldLetters.COLUMN, String.join(" ", pairs)));
    }

    /**
     * Samples sorted letters; empty if two are equal or adjacent, since overlapping bigrams would make some prompts
     * easier.
     */
    private Optional<String> sampleLetters(Seed seed) {
        int[] indices = IntStream.range(0, letters)
                .map(letter -> (int) seed.at(letter).below(ALPHABET))
                .sorted()
                .toArray();
        boolean isApart = IntStream.range(0, letters)
                .allMatch(i -> Math.floorMod(indices[(i + 1) % letters] - indices[i], ALPHABET) > 1);
        return isApart
                ? Optional.of(IntStream.of(indices)
                        .mapToObj(LetterPreferences::letter)
                        .collect(Collectors.joining()))
                : Optional.empty();
    }

    /** Returns the letter at an index of the alphabet, wrapping around after z. */
    private static String letter(int index) {
        return Character.toString('a' + index % ALPHABET);
    }

    /**
     * Samples random letters with occasional target bigrams. These are mediocre by design, and get no further noise.
     */
    @Override
    public String completion(Problem problem, Seed seed) {
        List<String> pairs = GoldLetters.pairs(problem).stream().sorted().toList();
        int length = (int) (SHORTEST + seed.at("length").below(LONGEST - SHORTEST + 1));
        StringBuilder reply = new StringBuilder();
        for (Seed draw = seed.at("letters"); reply.length() < length; draw = draw.at("next")) {
            boolean isPair = draw.at("kind").uniform() < PAIR_SHARE;
            reply.append(
                    isPair
                            ? pairs.get((int) draw.at("pair").below(pairs.size()))
                            : letter((int) draw.at("letter").below(ALPHABET)));
        }
        return reply.substring(0, length);
    }

    @Override
    public boolean hasPreferences() {
        return true;
    }

    @Override
    public Preference preference(Problem problem, Seed seed) {
        String first = completion(problem, seed.at("first"));
        String second = completion(problem, seed.at("second"));
        double margin = GoldLetters.score(problem, first) - GoldLetters.score(problem, second);
        return Annotator.label(first, second, margin, labelNoise, seed);
    }
}
