package org.waggle.executor.score.reward;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The name under which a part of a ground truth is logged. The keys of a map are users' data, and would give each row
 * metrics of its own. So its entries are logged together, under the map's path.
 *
 * @param dotted the keys that lead to it; empty for the whole ground truth
 * @param isClosed whether nothing below it gets a name of its own
 * @param isMap whether it is an object with keys that get no name
 */
record FieldPath(String dotted, boolean isClosed, boolean isMap) {
    static final FieldPath ROOT = new FieldPath("", false, false);

    /** What a column might be called. Addresses, dates, most IDs and phrases do not match. */
    private static final Pattern NAME = Pattern.compile("(?!(?:.*\\p{N}){4})[\\p{L}_][\\p{L}\\p{M}\\p{N}_-]*");

    private static final int MAX_NAME_LENGTH = 64;
    private static final int MAX_FIELDS = 100;

    /** Returns this path as that of an object, given the paths that are known to be maps. */
    FieldPath of(JsonNode object, List<String> maps) {
        boolean closes = isClosed || object.size() > MAX_FIELDS || maps.contains(dotted.isEmpty() ? "." : dotted);
        return new FieldPath(
                dotted, closes, closes || !object.properties().stream().allMatch(field -> isName(field.getKey())));
    }

    FieldPath below(String key) {
        return isClosed || !isName(key)
                ? new FieldPath(dotted, true, false)
                : new FieldPath(dotted.isEmpty() ? key : dotted + "." + key, false, false);
    }

    String metric(String measure) {
        return "field/" + (dotted.isEmpty() ? "answer" : dotted) + "/" + measure;
    }

    private static boolean isName(String key) {
        return key.length() <= MAX_NAME_LENGTH && NAME.matcher(key).matches();
    }
}
