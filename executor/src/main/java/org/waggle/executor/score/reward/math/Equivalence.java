package org.waggle.executor.score.reward.math;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.waggle.executor.score.reward.math.MathExpression.Call;
import org.waggle.executor.score.reward.math.MathExpression.Items;
import org.waggle.executor.score.reward.math.MathExpression.Matrix;
import org.waggle.executor.score.reward.math.MathExpression.Relation;
import org.waggle.executor.score.reward.math.MathExpression.Symbol;
import org.waggle.executor.score.reward.math.MathExpression.Words;

/** Tests a parsed answer for equivalence with the ground truth. */
final class Equivalence {
    /** A run of at least this many letters is a word, not a product of variables. */
    private static final int WORD = 4;

    private static final int MAX_ITEMS = 100;

    private Equivalence() {}

    /** Returns whether an answer is equivalent to the ground truth. */
    static boolean agree(MathExpression reference, MathExpression answer) {
        MathExpression wanted = unwrapped(Signs.expanded(reference));
        MathExpression given = unwrapped(Signs.expanded(answer));
        if (wanted instanceof Relation expected
                && given instanceof Relation actual
                && expected.isAssignment()
                && actual.isEquation()
                && expected.first().equals(actual.first())) {
            return equal(expected.last(), actual.last());
        }
        if (wanted instanceof Items expected
                && given instanceof Items actual
                && isNamed(expected)
                && !actual.items().stream().anyMatch(Relation.class::isInstance)) {
            return sameOrder(lasts(expected), actual.items());
        }
        if (given instanceof Items actual
                && isNamed(actual)
                && wanted instanceof Items expected
                && !expected.items().stream().anyMatch(Relation.class::isInstance)) {
            return sameOrder(expected.items(), lasts(actual));
        }
        if (given instanceof Relation actual && actual.isEquation() && !isEquation(wanted)) {
            return equal(wanted, actual.last());
        }
        if (wanted instanceof Relation expected && expected.isAssignment() && !isEquation(given)) {
            return equal(expected.last(), given);
        }
        return equal(wanted, given);
    }

    /** Rewrites {@code x = 1, x = 2} as {@code x = {1, 2}}. */
    private static MathExpression unwrapped(MathExpression expression) {
        if (!(expression instanceof Items items) || items.items().isEmpty() || !isSet(items)) {
            return expression;
        }
        List<MathExpression> values = new ArrayList<>();
        for (MathExpression item : items.items()) {
            if (!(item instanceof Relation one
                    && one.isAssignment()
                    && items.items().get(0) instanceof Relation first
                    && one.first().equals(first.first()))) {
                return expression;
            }
            values.add(one.last());
        }
        Relation first = (Relation) items.items().get(0);
        return new Relation(List.of(first.first(), new Items(items.brackets(), values)), List.of("="));
    }

    /** Returns whether all items are assignments, as in {@code AB = 4, CD = 5}, so that their order matters. */
    private static boolean isNamed(Items items) {
        return isSet(items)
                && items.items().stream().allMatch(item -> item instanceof Relation one && one.isAssignment());
    }

    private static List<MathExpression> lasts(Items items) {
        return items.items().stream().map(item -> ((Relation) item).last()).toList();
    }

    private static boolean isEquation(MathExpression expression) {
        return expression instanceof Relation relation && relation.isEquation();
    }

    static boolean equal(MathExpression left, MathExpression right) {
        if (left.equals(right)) {
            return true;
        }
        if (left instanceof Relation expected) {
            return right instanceof Relation actual
                    ? Relations.equal(expected, actual)
                    : Relations.interval(expected)
                            .filter(range -> equal(range, right))
                            .isPresent();
        }
        if (left instanceof Items || right instanceof Items) {
            return equalItems(left, right);
        }
        if (left instanceof Matrix wanted && right instanceof Matrix given) {
            return pairwise(wanted.rows(), given.rows(), Equivalence::sameOrder);
        }
        if (isUnion(left) && isUnion(right)) {
            return sameSet(((Call) left).arguments(), ((Call) right).arguments());
        }
        return equalValues(left, right);
    }

    private static boolean equalValues(MathExpression left, MathExpression right) {
        Optional<String> wanted = spelled(left);
        Optional<String> given = spelled(right);
        boolean isWord = wanted.filter(word -> word.length() >= WORD).isPresent()
                || left instanceof Words
                || right instanceof Words;
        return isWord
                ? wanted.isPresent() && given.isPresent() && wanted.get().equalsIgnoreCase(given.get())
                : Notations.equal(left, right);
    }

    /** Returns the letters of plain words, a variable or a product of variables. */
    private static Optional<String> spelled(MathExpression expression) {
        if (expression instanceof Words words) {
            return Optional.of(words.text().replaceAll("\\s", ""));
        }
        if (expression instanceof Symbol symbol) {
            boolean isNumberWithBase = Character.isDigit(symbol.name().charAt(0));
            return isNumberWithBase ? Optional.empty() : Optional.of(symbol.name());
        }
        return expression instanceof Call product && product.function().equals("*")
                ? spelled(product.arguments().get(0))
                        .flatMap(first -> spelled(product.arguments().get(1)).map(second -> first + second))
                : Optional.empty();
    }

    private static boolean equalItems(MathExpression left, MathExpression right) {
        if (left instanceof Items wanted && right instanceof Items given) {
            return equalItems(wanted, given);
        }
        return left instanceof Items wanted ? isSingle(wanted, right) : isSingle((Items) right, left);
    }

    private static boolean equalItems(Items wanted, Items given) {
        if (isSet(wanted) && isSet(given)) {
            return sameSet(wanted.items(), given.items());
        }
        boolean isOneListed = (isSet(wanted) || isSet(given)) && !isBraced(wanted) && !isBraced(given);
        return (isOneListed || wanted.brackets().equals(given.brackets())) && sameOrder(wanted.items(), given.items());
    }

    private static boolean isSet(Items items) {
        return items.brackets().equals(Items.SET) || items.brackets().equals(Items.LIST);
    }

    private static boolean isBraced(Items items) {
        return items.brackets().equals(Items.SET);
    }

    private static boolean isSingle(Items items, MathExpression value) {
        return isSet(items)
                && !items.items().isEmpty()
                && (items.items().stream().allMatch(item -> equal(item, value)) || Notations.isDecimal(items, value));
    }

    static boolean sameOrder(List<MathExpression> left, List<MathExpression> right) {
        return pairwise(left, right, Equivalence::equal);
    }

    private static <T> boolean pairwise(List<T> left, List<T> right, BiPredicate<T, T> agree) {
        return left.size() == right.size()
                && IntStream.range(0, left.size()).allMatch(i -> agree.test(left.get(i), right.get(i)));
    }

    private static boolean sameSet(List<MathExpression> left, List<MathExpression> right) {
        return left.size() <= MAX_ITEMS
                && right.size() <= MAX_ITEMS
                && left.stream().allMatch(one -> right.stream().anyMatch(other -> equal(one, other)))
                && right.stream().allMatch(one -> left.stream().anyMatch(other -> equal(other, one)));
    }

    private static boolean isUnion(MathExpression expression) {
        return expression instanceof Call call && call.function().equals("union");
    }
}
