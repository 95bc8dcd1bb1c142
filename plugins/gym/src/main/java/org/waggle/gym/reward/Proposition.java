package org.waggle.gym.reward;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** A sentence of propositional logic in reasoning-gym's notation: any text without operators is a variable. */
sealed interface Proposition {
    /** Binary operators from lowest to highest precedence; all are left-associative. */
    List<Character> BINARY = List.of('↔', '→', '∨', '∧');

    char NOT = '¬';

    /** Maximum nesting depth that the parser accepts. */
    int MAX_DEPTH = 500;

    /** Evaluates the sentence under an assignment of truth values to variables. */
    boolean holds(Predicate<String> truth);

    /** Adds the names of its variables. */
    void collect(Set<String> variables);

    /** A variable. */
    record Variable(String name) implements Proposition {
        @Override
        public boolean holds(Predicate<String> truth) {
            return truth.test(name);
        }

        @Override
        public void collect(Set<String> variables) {
            variables.add(name);
        }
    }

    /** A negation. */
    record Not(Proposition of) implements Proposition {
        @Override
        public boolean holds(Predicate<String> truth) {
            return !of.holds(truth);
        }

        @Override
        public void collect(Set<String> variables) {
            of.collect(variables);
        }
    }

    /** Two sentences joined by a binary operator. */
    record Binary(char operator, Proposition left, Proposition right) implements Proposition {
        @Override
        public boolean holds(Predicate<String> truth) {
            boolean before = left.holds(truth);
            boolean after = right.holds(truth);
            return switch (operator) {
                case '∧' -> before && after;
                case '∨' -> before || after;
                case '→' -> !before || after;
                default -> before == after;
            };
        }

        @Override
        public void collect(Set<String> variables) {
            left.collect(variables);
            right.collect(variables);
        }
    }

    /** Parses a sentence; empty if an operand is missing or it nests too deeply. */
    static Optional<Proposition> parse(String text) {
        return parse(text, 0);
    }

    private static Optional<Proposition> parse(String text, int depth) {
        String sentence = PythonStrings.strip(text);
        if (sentence.isEmpty() || depth > MAX_DEPTH) {
            return Optional.empty();
        }
        if (isEnclosed(sentence)) {
            return parse(sentence.substring(1, sentence.length() - 1), depth + 1);
        }
        for (char operator : BINARY) {
            int index = lastOutside(sentence, operator);
            if (index >= 0) {
                return parse(sentence.substring(0, index), depth + 1)
                        .flatMap(left -> parse(sentence.substring(index + 1), depth + 1)
                                .map(right -> new Binary(operator, left, right)));
            }
        }
        return sentence.charAt(0) == NOT
                ? parse(sentence.substring(1), depth + 1).map(Not::new)
                : Optional.of(new Variable(sentence));
    }

    private static boolean isEnclosed(String sentence) {
        if (sentence.charAt(0) != '(' || sentence.charAt(sentence.length() - 1) != ')') {
            return false;
        }
        int level = 0;
        for (int i = 1; i < sentence.length() - 1 && level >= 0; i++) {
            level += step(sentence.charAt(i));
        }
        return level == 0;
    }

    /** Returns the last index of an operator outside parentheses, scanning from the right; -1 if there is none. */
    private static int lastOutside(String sentence, char operator) {
        int level = 0;
        for (int i = sentence.length() - 1; i >= 0; i--) {
            char c = sentence.charAt(i);
            level -= step(c);
            if (level == 0 && c == operator) {
                return i;
            }
        }
        return -1;
    }

    private static int step(char c) {
        return c == '(' ? 1 : c == ')' ? -1 : 0;
    }
}
