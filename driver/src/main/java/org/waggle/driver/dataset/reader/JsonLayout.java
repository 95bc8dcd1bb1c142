package org.waggle.driver.dataset.reader;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.IOException;

/** Distinguishes JSON Lines from a JSON array or from objects that span several lines. */
final class JsonLayout {
    private JsonLayout() {}

    /**
     * Returns whether to parse the file as JSON Lines, which is also the fallback when no layout fits.
     *
     * @param head the start of the file
     * @param isWhole whether {@code head} is the whole file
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

    /** Returns the index of the next non-whitespace character, or the text's length. */
    private static int letter(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) <= ' ') {
            at++;
        }
        return at;
    }
}
