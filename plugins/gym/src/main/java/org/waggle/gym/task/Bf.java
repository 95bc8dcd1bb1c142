package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;
import org.waggle.common.storage.JarText;

/** Has only reasoning-gym's difficulty 1, since higher levels need a compiler, and uses its own word list. */
@Doc("bf: predict the lowercase word that a BF program prints. Short form: the program, then =.")
public record Bf(
        @Doc("Word source: common five-letter English words or random letters.")
        Words words,

        @Doc("Minimum word length, >= 1.") int minLetters,
        @Doc("Maximum word length, <= 20.") int maxLetters,
        @Doc("Allowed letters, from a to z.") String letters)
        implements GymGenerator {
    static final String ALPHABET = "abcdefghijklmnopqrstuvwxyz";

    private static final int LONGEST = 5000;
    private static final List<String> ENGLISH = english();
    private static final List<String> WORDINGS = List.of(
            "This is a BF (Brainf*ck) computer program. What is the output?\n\n%s\n\nRespond only with the exact output of the program.",
            "Consider the following BF (Brainf*ck) code. What would it output?\n\n%s\n\nProvide only the exact output of the code.");

    /** The source of the printed words. */
    public enum Words {
        /** A list of common words of five letters. */
        ENGLISH,
        /** Independently sampled letters. */
        RANDOM
    }

    public Bf {
        Check.that(minLetters >= 1, "min-letters", minLetters, "must be >= 1");
        Check.that(
                maxLetters >= minLetters && maxLetters <= 20,
                "max-letters",
                maxLetters,
                "must be >= min-letters, <= 20");
        Check.that(letters.matches("[a-z]+"), "letters", letters, "must be letters from a to z");
        Check.that(
                words == Words.RANDOM
                        || !fitting(minLetters, maxLetters, letters).isEmpty(),
                "words",
                "english",
                "must have a word of five letters that min-letters, max-letters and letters allow");
    }

    @Override
    public Optional<GymQuestion> draw(SequentialRandom random) {
        return Optional.of(question(BfProgram.printing(word(random))));
    }

    private String word(SequentialRandom random) {
        if (words == Words.ENGLISH) {
            return random.of(fitting(minLetters, maxLetters, letters));
        }
        StringBuilder word = new StringBuilder();
        int length = random.from(minLetters, maxLetters);
        for (int index = 0; index < length; index++) {
            word.append(letters.charAt(random.from(0, letters.length() - 1)));
        }
        return word.toString();
    }

    private static List<String> fitting(int min, int max, String letters) {
        return ENGLISH.stream()
                .filter(word -> word.length() >= min && word.length() <= max)
                .filter(word -> word.chars().allMatch(letter -> letters.indexOf(letter) >= 0))
                .toList();
    }

    static List<GymQuestion> remade(JsonNode metadata, String question) {
        String program = GymJson.text(metadata, "bf_program");
        GymJson.require(program.length() <= LONGEST, "bf_program");
        return List.of(question(new BfProgram(program)));
    }

    private static GymQuestion question(BfProgram program) {
        return new GymQuestion(
                GymKind.BF,
                program.text(),
                WORDINGS.stream()
                        .map(wording -> wording.formatted(program.text()))
                        .toList(),
                program.text() + "=",
                program.output(),
                Map.of("bf_program", program.text()));
    }

    private static List<String> english() {
        return List.of(JarText.of(Bf.class, "words.txt").split("\\s+"));
    }
}
