package org.waggle.testbeds.instruction;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Names;

/**
 * A verifiable constraint on a text, such as {@code starts-with a}.
 *
 * @param value the constraint's argument, a string or a number
 */
record Constraint(Kind kind, String value) {
    /** Column with a problem's constraints, one per line. */
    static final String COLUMN = "constraints";

    enum Kind {
        STARTS_WITH("starts with %s"),
        CONTAINS("has %s in it"),
        ENDS_WITH("ends with %s"),
        LENGTH("is %s long"),
        WITHOUT("has no %s");

        private final String wording;

        Kind(String wording) {
            this.wording = wording;
        }
    }

    boolean holds(String text) {
        return switch (kind) {
            case STARTS_WITH -> text.startsWith(value);
            case CONTAINS -> text.contains(value);
            case ENDS_WITH -> text.endsWith(value);
            case LENGTH -> text.codePointCount(0, text.length()) == Integer.parseInt(value.strip());
            case WITHOUT -> !text.contains(value);
        };
    }

    /** Returns the constraint as worded in a prompt. */
    String words() {
        return kind.wording.formatted(value);
    }

    @Override
    public String toString() {
        return Names.of(kind) + " " + value;
    }

    /**
     * Parses a problem's constraints.
     *
     * @throws RunException if there are none, or one is malformed
     */
    static List<Constraint> of(Problem problem) {
        List<Constraint> constraints = problem.extra()
                .getOrDefault(COLUMN, "")
                .lines()
                .map(line -> of(line).orElseThrow(() -> invalid(problem, line)))
                .toList();
        if (constraints.isEmpty()) {
            throw invalid(problem, "");
        }
        for (Constraint constraint : constraints) {
            if (constraint.kind == Kind.LENGTH && !constraint.value.strip().matches("[0-9]{1,9}")) {
                throw RunException.input(
                        "Invalid constraints: '%s' of problem %s (must be a count, such as length 5)",
                        constraint, problem.id());
            }
        }
        return constraints;
    }

    private static Optional<Constraint> of(String line) {
        String[] parts = line.split(" ", 2);
        return Arrays.stream(Kind.values())
                .filter(kind -> Names.of(kind).equals(parts[0]) && parts.length == 2 && !parts[1].isEmpty())
                .map(kind -> new Constraint(kind, parts[1]))
                .findFirst();
    }

    private static RunException invalid(Problem problem, String line) {
        return RunException.input(
                "Invalid constraints: '%s' of problem %s (must be lines such as starts-with a; known: %s)",
                line,
                problem.id(),
                String.join(", ", Arrays.stream(Kind.values()).map(Names::of).toList()));
    }
}
