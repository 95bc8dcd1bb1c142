package org.waggle.driver.dataset.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.waggle.driver.dataset.schema.ColumnPath;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.dataset.schema.Schema;

/**
 * What the non-empty values of one column or nested field hold.
 *
 * @param counts the number of rows with each trait that any has
 * @param first the first value
 * @param other the first value that differs from it; empty if there is none
 * @param unplaced the first two values that name no split
 */
record ColumnContent(String path, long rows, Map<Trait, Long> counts, String first, String other, List<String> unplaced)
        implements Serializable {
    private static final String NONE = "none";

    /** Describes the value at a path, given the texts of its row that are read. */
    static ColumnContent of(String path, JsonNode value, ReadTexts read) {
        Map<Trait, Long> counts = new EnumMap<>(Trait.class);
        Trait.of(path, value, read).forEach(trait -> counts.put(trait, 1L));
        String quoted = Quote.of(Schema.typed(value));
        boolean isPlaced = counts.containsKey(Trait.TRAIN) || counts.containsKey(Trait.HELD_OUT);
        return new ColumnContent(path, 1, counts, quoted, "", isPlaced ? List.of() : List.of(quoted));
    }

    ColumnContent and(ColumnContent later) {
        Map<Trait, Long> sums = new EnumMap<>(counts);
        later.counts.forEach((trait, count) -> sums.merge(trait, count, Long::sum));
        String differing = later.first.equals(first) ? later.other : later.first;
        List<String> two = Stream.concat(unplaced.stream(), later.unplaced.stream())
                .distinct()
                .limit(2)
                .toList();
        return new ColumnContent(path, rows + later.rows, sums, first, varies() ? other : differing, two);
    }

    /** A mark or a weight that only some of the table's rows have tells those from the others. */
    ColumnContent among(long allRows) {
        boolean isMark = Stream.of(Trait.VERDICT, Trait.SPLIT, Trait.WEIGHT).anyMatch(this::isAlways);
        return isMark && !varies() && rows < allRows
                ? new ColumnContent(path, rows, counts, first, NONE, unplaced)
                : this;
    }

    /** Whether its one value marks some of the rows. */
    boolean marksSome() {
        return other.equals(NONE);
    }

    /** Returns the name of the column, or of the innermost field. */
    ColumnName name() {
        return ColumnName.of(ColumnPath.leaf(path));
    }

    boolean isNested() {
        return !path.equals(ColumnPath.leaf(path));
    }

    /** Returns the path as a message shows it. */
    String shown() {
        return Quote.of(path);
    }

    boolean varies() {
        return !other.isEmpty();
    }

    long count(Trait trait) {
        return counts.getOrDefault(trait, 0L);
    }

    /** Whether at least half of the values have a trait. */
    boolean isUsual(Trait trait) {
        return 2 * count(trait) >= rows;
    }

    boolean isAlways(Trait trait) {
        return count(trait) == rows;
    }

    /** Whether every value is one boolean. A list of them describes the items of another column. */
    boolean isFlag() {
        return isAlways(Trait.FLAG) && !first.startsWith("[");
    }

    /** Returns a sample: one text, or two short values that show how the rows differ. */
    String sample() {
        return varies() && !isUsual(Trait.PHRASE) && !isUsual(Trait.LIST) ? first + " and " + other : first;
    }
}
