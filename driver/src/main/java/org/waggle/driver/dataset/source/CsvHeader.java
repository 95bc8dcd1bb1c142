package org.waggle.driver.dataset.source;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.ColumnPath;

/**
 * Names of the columns of a CSV file.
 *
 * @param names one for each column; those without are numbered from {@code _c0}, as Spark does
 * @param named number of columns up to the last that has a name of its own
 */
record CsvHeader(List<String> names, int named) {
    /**
     * The names in a line. Spark numbers those that are the same but for their letters' case, and recipes may say so;
     * else a name that is there once stays as it is.
     *
     * @param wanted names in the recipe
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
            boolean isSaidTwice = times(line, name) > 1;
            names.add(isSaidTwice || (wanted.contains(numbered) && isLike(line, name)) ? numbered : name);
        }
        return new CsvHeader(names, named);
    }

    private static long times(@Nullable String[] line, String name) {
        return Arrays.stream(line).filter(name::equals).count();
    }

    private static boolean isLike(@Nullable String[] line, String name) {
        return Arrays.stream(line).filter(name::equalsIgnoreCase).count() > 1;
    }

    /** The first wanted column that isn't there. */
    Optional<String> missing(Set<String> wanted) {
        return wanted.stream().filter(name -> column(name) < 0).findFirst();
    }

    /** Number of the column that a name in a recipe means, from 0; -1 if there is none, or it isn't clear which. */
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
