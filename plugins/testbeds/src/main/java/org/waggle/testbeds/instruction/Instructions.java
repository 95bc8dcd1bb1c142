package org.waggle.testbeds.instruction;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.testbeds.SampledTask;
import org.waggle.testbeds.instruction.Constraint.Kind;

/**
 * The task of writing a string that satisfies one to five constraints, such as {@code starts with a, is 5 long, has no
 * d}. There is always a solution, and usually many. The ground truth is one of them; SFT completions are sampled
 * separately.
 */
@Doc("Generate a string under constraints such as \"starts with a, is 5 long\", for the"
        + " instruction-following reward.")
public record Instructions(
        @Default("5") @Doc("Maximum constraints per prompt, from 1 to 5. The count is sampled uniformly.")
        int constraints,

        @Default("abcdefgh") @Doc("Alphabet of the constraints: at least 2 distinct letters.")
        String letters,

        @Default("8") @Doc("Maximum required string length, from 3 to 99.")
        int maxLength,

        @Default("\"Write a string of the letters {letters} that {constraints}. Answer with the string only.\"")
        @Doc("Prompt template with the placeholders {constraints} and {letters}.")
        String prompt,

        @Default("0") @Doc("Label noise for SFT: probability that a completion answers another question, in [0, 1].")
        double demonstrationNoise,

        long heldOut,

        @Default("0.1") @Doc("Fraction of constraint lists to hold out, in (0, 0.5].")
        double heldOutShare)
        implements SampledTask {
    private static final int SHORTEST = 3;

    public Instructions {
        int kinds = Kind.values().length;
        Check.that(constraints >= 1 && constraints <= kinds, "constraints", constraints, "must be from 1 to " + kinds);
        Check.that(
                letters.length() >= 2
                        && letters.chars().distinct().count() == letters.length()
                        && letters.chars().allMatch(Character::isLetterOrDigit),
                "letters",
                letters,
                "must have at least 2 letters, without duplicates");
        Check.that(maxLength >= SHORTEST && maxLength <= 99, "max-length", maxLength, "must be from 3 to 99");
        PromptTemplate.check(prompt, "constraints");
        SampledTask.check(heldOut, heldOutShare, demonstrationNoise);
    }

    @Override
    public String draws() {
        return "instructions";
    }

    @Override
    public Problem sample(Seed seed, Split split) {
        List<Constraint> asked = question(seed, split, draw -> Optional.of(sampleConstraints(draw)));
        String lines = asked.stream().map(Constraint::toString).collect(Collectors.joining("\n"));
        String words = asked.stream().map(Constraint::words).collect(Collectors.joining(", "));
        return new Problem(
                words,
                new PromptTemplate(prompt).filled(Map.of("letters", letters, "constraints", words)),
                met(asked, new Seed(0).at(draws()).at("answer").at(words)),
                Map.of(Constraint.COLUMN, lines));
    }

    /** Samples constraints of distinct kinds. They are consistent, because none requires the forbidden letter. */
    private List<Constraint> sampleConstraints(Seed seed) {
        String absent = letter(letters, seed.at("absent"));
        String others = letters.replace(absent, "");
        long count = 1 + seed.at("count").below(constraints);
        List<Kind> kinds = new ArrayList<>(List.of(Kind.values()));
        while (kinds.size() > count) {
            kinds.remove((int) seed.at("left-out").at(kinds.size()).below(kinds.size()));
        }
        return kinds.stream()
                .map(kind -> new Constraint(
                        kind,
                        switch (kind) {
                            case WITHOUT -> absent;
                            case LENGTH -> Long.toString(length(seed.at("length")));
                            case STARTS_WITH, CONTAINS, ENDS_WITH -> letter(others, seed.at(kind.name()));
                        }))
                .toList();
    }

    private long length(Seed seed) {
        return SHORTEST + seed.below(maxLength - SHORTEST + 1L);
    }

    private static String letter(String letters, Seed seed) {
        int index = (int) seed.below(letters.length());
        return letters.substring(index, index + 1);
    }

    /** Samples a string that satisfies the constraints, with random allowed letters in the free positions. */
    private String met(List<Constraint> asked, Seed seed) {
        Map<Kind, String> values = new EnumMap<>(Kind.class);
        asked.forEach(constraint -> values.put(constraint.kind(), constraint.value()));
        String allowed = letters.replace(values.getOrDefault(Kind.WITHOUT, ""), "");
        int length = Integer.parseInt(values.getOrDefault(Kind.LENGTH, Long.toString(length(seed.at("length")))));
        List<String> string = new ArrayList<>();
        for (int index = 0; index < length; index++) {
            string.add(letter(allowed, seed.at(index)));
        }
        int inside = (int) (1 + seed.at("inside").below(length - 2L));
        string.set(inside, values.getOrDefault(Kind.CONTAINS, string.get(inside)));
        string.set(0, values.getOrDefault(Kind.STARTS_WITH, string.get(0)));
        string.set(length - 1, values.getOrDefault(Kind.ENDS_WITH, string.get(length - 1)));
        return String.join("", string);
    }

    @Override
    public String completion(Problem problem, Seed seed) {
        return met(Constraint.of(problem), seed);
    }
}
