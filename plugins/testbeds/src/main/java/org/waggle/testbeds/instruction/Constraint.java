package org.waggle.testbeds.instruction;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.waggle.common.data.Problem;
import org.waggle.common.failure.RunException;

/**
 * A verifiable constraint on a text, such as {@code starts-with a}.
 *
 * @param value the constraint's argument, a string or a number
 */
record Constraint(Kind kind, String value) {
    /** Column with a problem's constraints, one per line. */
    static final String COLUMN = "constraints";

    enum Kind {
        STARTS_WITH("starts with %s") {
            @Override
            boolean holds(String text, String value) {
                return text.startsWith(value);
            }
        },
        CONTAINS("has %s in it") {
            @Override
            boolean holds(String text, String value) {
                return text.contains(value);
            }
        },
        ENDS_WITH("ends with %s") {
            @Override
            boolean holds(String text, String value) {
                return text.endsWith(value);
            }
        },
        LENGTH("is %s long") {
            @Override
            boolean holds(String text, String value) {
                return text.codePointCount(0, text.length()) == Integer.parseInt(value.strip());
            }
        },
        WITHOUT("has no %s") {
            @Override
            boolean holds(String text, String value) {
                return !text.contains(value);
            }
        };

        private final String wording;

        Kind(String wording) {
            this.wording = wording;
        }

        abstract boolean holds(String text, String value);

        private String id() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    boolean holds(String text) {
        return kind.holds(text, value);
    }

    /** Returns the constraint as worded in a prompt. */
    String words() {
        return kind.wording.formatted(value);
    }

    @Override
    public String toString() {
        return kind.id() + " " + value;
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
        return Arrays.stream(Kind.values())
                .filter(kind -> line.startsWith(kind.id() + " ")
                        && line.length() > kind.id().length() + 1)
                .map(kind -> new Constraint(kind, line.substring(kind.id().length() + 1)))
                .findFirst();
    }

    private static RunException invalid(Problem problem, String line) {
        return RunException.input(
                "Invalid constraints: '%s' of problem %s (must be lines such as starts-with a; known: %s)",
                line,
                problem.id(),
                String.join(", ", Arrays.stream(Kind.values()).map(Kind::id).toList()));
    }
}
