package org.waggle.executor.score.reward.math;

import java.util.List;
import java.util.stream.Collectors;
import org.waggle.executor.score.reward.answer.AcceptedAnswers;
import org.waggle.executor.score.reward.answer.FinalAnswer;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Literal;
import org.waggle.executor.score.reward.math.MathExpression.Matrix;
import org.waggle.executor.score.reward.math.MathExpression.Relation;
import org.waggle.executor.score.reward.math.MathExpression.Symbol;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/** Writes what {@link MathAnswer} understands of a ground truth, for people to check. */
public final class MathText {
    private MathText() {}

    /** Returns the final answer in a ground truth; several accepted answers are joined by "or". */
    public static String ofGroundTruth(String groundTruth) {
        return AcceptedAnswers.of(groundTruth).stream()
                .map(reference -> of(AnswerFinder.find(FinalAnswer.normalized(FinalAnswer.ofGroundTruth(reference)))))
                .collect(Collectors.joining(" or "));
    }

    private static String of(MathExpression expression) {
        if (expression instanceof Literal literal) {
            return literal.value().toString();
        }
        if (expression instanceof Call call) {
            return of(call);
        }
        if (expression instanceof Items items) {
            String brackets = items.brackets();
            return brackets.isEmpty()
                    ? listed(items.items())
                    : brackets.charAt(0) + listed(items.items()) + brackets.substring(1);
        }
        if (expression instanceof Relation relation) {
            StringBuilder text = new StringBuilder(of(relation.first()));
            for (int i = 0; i < relation.signs().size(); i++) {
                text.append(" %s %s"
                        .formatted(relation.signs().get(i), of(relation.sides().get(i + 1))));
            }
            return text.toString();
        }
        if (expression instanceof Matrix matrix) {
            return matrix.rows().stream().map(MathText::listed).collect(Collectors.joining("; ", "[", "]"));
        }
        return expression instanceof Symbol symbol ? symbol.name() : ((Words) expression).text();
    }

    private static String of(Call call) {
        List<MathExpression> arguments = call.arguments();
        if (!isOperator(call)) {
            return "%s(%s)".formatted(call.function(), listed(arguments));
        }
        String sign = call.function().equals("frac") ? "/" : call.function();
        if (arguments.size() == 1) {
            return sign.equals("-") ? sign + operand(arguments.get(0)) : operand(arguments.get(0)) + sign;
        }
        return arguments.stream().map(MathText::operand).collect(Collectors.joining(" " + sign + " "));
    }

    private static boolean isOperator(Call call) {
        return call.function().equals("frac") || call.function().chars().noneMatch(Character::isLetter);
    }

    private static String operand(MathExpression expression) {
        return expression instanceof Call call && isOperator(call) ? "(" + of(call) + ")" : of(expression);
    }

    private static String listed(List<MathExpression> expressions) {
        return expressions.stream().map(MathText::of).collect(Collectors.joining(", "));
    }
}
