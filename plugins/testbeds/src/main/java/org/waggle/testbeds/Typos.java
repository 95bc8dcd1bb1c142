package org.waggle.testbeds;

import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.PromptTemplate;

/**
 * Copying a word, with demonstrations that mistype some letters as their successor. Of n letters, letter i, from 0, is
 * mistyped with probability
 *
 * <pre>demonstration-noise × (i / (n - 1))³</pre>
 *
 * After SFT a policy therefore solves some prompts always and others almost never, and its most likely answer is wrong
 * for words with the last letters. Only rewards on those words can correct that.
 */
@Doc("Copy a word. SFT completions mistype late letters of the alphabet, so prompts range from easy to almost"
        + " unsolved.")
public record Typos(
        @Default("abcdefgh") @Doc("Alphabet: at least 2 distinct letters.")
        String letters,

        @Default("4") @Doc("Letters per word, from 2 to 99.")
        int length,

        @Default("\"Repeat the word {word}. Answer with the word only.\"")
        @Doc("Prompt template with the placeholder {word}.")
        String prompt,

        @Default("0.9") @Doc("Probability that an SFT completion mistypes the alphabet's last letter, in [0, 1].")
        double demonstrationNoise,

        long heldOut,

        @Default("0.1") @Doc("Fraction of words to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {

    public Typos {
        Check.that(
                letters.matches("\\p{Alnum}{2,}") && letters.chars().distinct().count() == letters.length(),
                "letters",
                letters,
                "must have at least 2 ASCII letters or digits, without duplicates");
        Check.that(length >= 2 && length <= 99, "length", length, "must be from 2 to 99");
        PromptTemplate.check(prompt, "word");
        SampledTask.check(heldOut, heldOutShare, demonstrationNoise);
    }

    @Override
    public String draws() {
        return "typos";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        String word = question(seed, split, draw -> Optional.of(word(draw)));
        return new Problem(word, new PromptTemplate(prompt).filled(Map.of("word", word)), word, Map.of());
    }

    private String word(Seed seed) {
        StringBuilder word = new StringBuilder();
        for (int index = 0; index < length; index++) {
            word.append(letters.charAt((int) seed.at(index).below(letters.length())));
        }
        return word.toString();
    }

    @Override
    public String demonstration(Problem problem, Seed seed) {
        char[] typed = problem.answer().toCharArray();
        for (int index = 0; index < typed.length; index++) {
            int letter = letters.indexOf(typed[index]);
            if (seed.at(index).uniform() < demonstrationNoise * Math.pow(letter / (letters.length() - 1.0), 3)) {
                typed[index] = letters.charAt((letter + 1) % letters.length());
            }
        }
        return new String(typed);
    }
}
