package org.waggle.driver.dataset.source;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.IOException;

/** Tells a file with one JSON object a line from one that is a list of them, or has them over several lines. */
final class JsonLayout {
    private JsonLayout() {}

    /**
     * Whether each line is to be read by itself; also where that fails, unless the text makes sense otherwise.
     *
     * @param head what the text begins with
     * @param isWhole whether it is all of it
     */
    static boolean isLines(String head, boolean isWhole) {
        int begin = letter(head, 0);
        if (begin == head.length()) {
            return true;
        }
        int inside = letter(head, begin + 1);
        boolean isList = head.charAt(begin) == '['
                && (inside == head.length() || head.charAt(inside) == '{' || head.charAt(inside) == ']');
        if (!isList && head.charAt(begin) != '{') {
            return true;
        }
        try (JsonParser parser = LineDecoder.JSON.createParser(head.substring(begin))) {
            parser.nextToken();
            parser.skipChildren();
            boolean isOneLine = parser.currentTokenLocation().getLineNr() == 1;
            int end = begin + (int) parser.currentLocation().getCharOffset();
            return isOneLine && (!isList || letter(head, end) < head.length());
        } catch (JsonEOFException e) {
            return !isList && (isWhole || e.getLocation().getLineNr() == 1);
        } catch (IOException e) {
            return !isList;
        }
    }

    /** Place of the first letter that isn't white space. */
    private static int letter(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        return at;
    }
}
