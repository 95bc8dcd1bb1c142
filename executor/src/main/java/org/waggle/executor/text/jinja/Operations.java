package org.waggle.executor.text.jinja;

import java.util.List;

/** Expressions that combine others by an operator. */
final class Operations {
    private Operations() {}

    static Expression binary(String operator, Expression left, Expression right) {
        return scope -> Arithmetic.of(operator, scope.value(left), scope.value(right), scope.work());
    }

    static Expression negative(Expression operand) {
        return scope -> Arithmetic.negative(scope.value(operand));
    }

    /** String concatenation: {@code a ~ b}. */
    static Expression concatenation(List<Expression> parts) {
        return scope -> {
            Output out = new Output(scope.work());
            parts.forEach(part -> out.write(PythonText.str(scope.value(part))));
            return out.text();
        };
    }

    /** Short-circuit {@code and} or {@code or}, which returns one of its operands as in Python. */
    static Expression logical(boolean and, Expression left, Expression right) {
        return scope -> {
            Object value = scope.value(left);
            return Truth.of(value) == and ? scope.value(right) : value;
        };
    }

    static Expression not(Expression operand) {
        return scope -> !Truth.of(scope.value(operand));
    }

    /** A chained comparison such as {@code a < b <= c}. Operator i compares operands i and i + 1. */
    static Expression comparison(List<String> operators, List<Expression> operands) {
        return scope -> {
            Object left = scope.value(operands.get(0));
            for (int i = 0; i < operators.size(); i++) {
                Object right = scope.value(operands.get(i + 1));
                if (!holds(operators.get(i), left, right)) {
                    return false;
                }
                left = right;
            }
            return true;
        };
    }

    private static boolean holds(String operator, Object left, Object right) {
        return switch (operator) {
            case "==" -> Truth.equal(left, right);
            case "!=" -> !Truth.equal(left, right);
            case "<" -> Truth.compare(left, right) < 0;
            case "<=" -> Truth.compare(left, right) <= 0;
            case ">" -> Truth.compare(left, right) > 0;
            case ">=" -> Truth.compare(left, right) >= 0;
            case "in" -> Truth.contains(right, left);
            default -> !Truth.contains(right, left);
        };
    }

    static Expression conditional(Expression condition, Expression then, Expression otherwise) {
        return scope -> scope.value(Truth.of(scope.value(condition)) ? then : otherwise);
    }
}
