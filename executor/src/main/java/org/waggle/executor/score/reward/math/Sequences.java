package org.waggle.executor.score.reward.math;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.executor.score.reward.math.MathExpression.Items;

/** Compares what {@link Equivalence} ignores in lists without brackets, which it takes for sets such as roots. */
final class Sequences {
    private static final Pattern NUMBERS =
            Pattern.compile("-?[0-9]+(?:\\.[0-9]+)?(?:(?:,? and |, ?)-?[0-9]+(?:\\.[0-9]+)?)+");
    private static final Pattern SEPARATOR = Pattern.compile(",? and |, ?");

    /** What joins the parts of one quantity. */
    private static final Pattern COMPOUND = Pattern.compile("remainder|[0-9]" + Parts.LARGER_UNIT.pattern() + "[0-9]");

    private Sequences() {}

    /** Returns false if an answer has the ground truth's items, but not its repeats or an order that matters. */
    static boolean agree(String reference, String answer, String question) {
        if (!(AnswerFinder.find(reference) instanceof Items wanted
                && wanted.brackets().equals(Items.LIST)
                && AnswerFinder.find(answer) instanceof Items given)) {
            return true;
        }
        boolean isOrdered = COMPOUND.matcher(reference).find() || isRearranged(reference, question);
        return isOrdered
                ? Equivalence.sameOrder(wanted.items(), given.items())
                : wanted.items().stream()
                        .allMatch(item -> count(item, wanted) == 1 || count(item, wanted) == count(item, given));
    }

    private static long count(MathExpression item, Items list) {
        return list.items().stream()
                .filter(other -> Equivalence.equal(item, other))
                .count();
    }

    /** If the question lists the very numbers of the answer, it can only ask for their order. */
    private static boolean isRearranged(String reference, String question) {
        for (Matcher list = NUMBERS.matcher(question); list.find(); ) {
            if (sorted(list.group()).equals(sorted(reference))) {
                return true;
            }
        }
        return false;
    }

    private static List<String> sorted(String list) {
        return Stream.of(SEPARATOR.split(list)).sorted().toList();
    }
}
