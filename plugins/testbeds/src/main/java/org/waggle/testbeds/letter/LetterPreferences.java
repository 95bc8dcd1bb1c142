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
import org.waggle.executor.task.PromptTemplate;
import org.waggle.testbeds.DrawnTask;

/**
 * Letters that want replies with certain pairs of letters, each letter with the next of the alphabet: {@code cfk=}
 * wants {@code cd}, {@code fg} and {@code kl}. Nothing says so but demonstrations, which are mediocre, and preferences:
 * of two such replies the first is preferred by the choice model of Bradley and Terry on the true reward r*
 * ({@link GoldLetters}).
 *
 * <pre>P(y1 over y2) = 1 / (1 + exp(r*(x, y2) - r*(x, y1)))</pre>
 *
 * <p>A judge that learns from them can be compared with the truth wherever it leads a policy, as in "Scaling Laws for
 * Reward Model Overoptimization" (arXiv:2210.10760), where the truth is a larger judge.
 */
@Doc("Synthetic preference data over letter strings. The gold-letters reward is the ground truth.")
public record LetterPreferences(
        @Default("3") @Doc("Letters per prompt, from 2 to 4.")
        int letters,

        @Default("\"{letters}=\"") @Doc("Prompt template with the placeholder {letters}.")
        String prompt,

        @Default("0") @Doc("Fraction of preference labels to flip, in [0, 1].")
        double labelNoise,

        @Default("256") @Doc("Size of the held-out set. The set does not depend on the seed.")
        long heldOut,

        @Default("0.1") @Doc("Fraction of letter sets to hold out, in (0, 0.5].")
        double heldOutShare)
        implements DrawnTask {
    private static final int ALPHABET = 26;
    private static final int SHORTEST = 4;
    private static final int LONGEST = 16;
    /** What the replies that are shown put a wanted pair with, in place of a letter. */
    private static final double PAIR_SHARE = 0.25;

    /** Checks every range. */
    public LetterPreferences {
        Check.that(letters >= 2 && letters <= 4, "letters", letters, "must be from 2 to 4");
        PromptTemplate.check(prompt, "letters");
        Check.that(labelNoise >= 0 && labelNoise <= 1, "label-noise", labelNoise, "must be in [0, 1]");
        DrawnTask.check(heldOut, heldOutShare, 0);
    }

    @Override
    public String draws() {
        return "letter-preferences";
    }

    /** None: what is demonstrated is mediocre anyway. */
    @Override
    public double demonstrationNoise() {
        return 0;
    }

    @Override
    public Problem drawn(Seed seed, Split split) {
        String asked = question(seed, split, this::asked);
        List<String> pairs = asked.chars()
                .mapToObj(letter -> letter((char) letter - 'a') + letter((char) letter - 'a' + 1))
                .toList();
        String best = IntStream.range(0, GoldLetters.LENGTH / 2)
                .mapToObj(place -> pairs.get(place % pairs.size()))
                .collect(Collectors.joining());
        return new Problem(
                asked,
                new PromptTemplate(prompt).filled(Map.of("letters", asked)),
                best,
                Map.of(GoldLetters.COLUMN, String.join(" ", pairs)));
    }

    /** Letters in order, none beside another in the alphabet: pairs that overlap would make some prompts easier. */
    private Optional<String> asked(Seed seed) {
        int[] places = IntStream.range(0, letters)
                .map(letter -> (int) seed.at(letter).below(ALPHABET))
                .sorted()
                .toArray();
        boolean isApart = IntStream.range(0, letters)
                .allMatch(i -> Math.floorMod(places[(i + 1) % letters] - places[i], ALPHABET) > 1);
        return isApart
                ? Optional.of(
                        IntStream.of(places).mapToObj(LetterPreferences::letter).collect(Collectors.joining()))
                : Optional.empty();
    }

    /** The letter at a place of the alphabet, which begins again behind z. */
    private static String letter(int place) {
        return Character.toString('a' + place % ALPHABET);
    }

    /** Any letters, with a wanted pair now and then. */
    @Override
    public String reply(Problem problem, Seed seed) {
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
        String first = reply(problem, seed.at("first"));
        String second = reply(problem, seed.at("second"));
        double margin = GoldLetters.score(problem, first) - GoldLetters.score(problem, second);
        return Annotator.label(first, second, margin, labelNoise, seed);
    }
}
