package org.waggle.driver.dataset.reader;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;

/**
 * The column names of a CSV file.
 *
 * @param names one per column; unnamed columns are called {@code _c0} and so on by position, as in Spark
 * @param named the number of columns up to and including the last named one
 */
record CsvHeader(List<String> names, int named) {
    /**
     * Parses a header line, appending the column index to duplicate names. Spark also does that to names that differ
     * only in case; here those get the index only if the recipe uses it.
     *
     * @param wanted the column names in the recipe
     */
    static CsvHeader of(@Nullable String[] line, Collection<String> wanted) {
        List<String> names = new ArrayList<>();
        int named = 0;
        for (int i = 0; i < line.length; i++) {
            String name = line[i];
            if (name == null || name.isBlank()) {
                names.add("_c" + i);
                continue;
            }
            named = i + 1;
            String numbered = name + i;
            boolean isSaidTwice = Collections.frequency(Arrays.asList(line), name) > 1;
            names.add(isSaidTwice || (wanted.contains(numbered) && isLike(line, name)) ? numbered : name);
        }
        return new CsvHeader(names, named);
    }

    private static boolean isLike(@Nullable String[] line, String name) {
        return Arrays.stream(line).filter(name::equalsIgnoreCase).count() > 1;
    }

    /** Returns the first required column that is missing. */
    Optional<String> missing(Set<String> wanted) {
        return wanted.stream().filter(name -> column(name) < 0).findFirst();
    }

    /** Returns the zero-based index of a column named in the recipe, or -1 if it is missing or ambiguous. */
    int column(String wanted) {
        try {
            return ColumnPath.step(names, wanted)
                    .map(step -> names.indexOf(step.column()))
                    .orElse(-1);
        } catch (BadRow e) {
            return -1;
        }
    }
}
