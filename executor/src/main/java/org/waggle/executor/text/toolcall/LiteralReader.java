package org.waggle.executor.text.toolcall;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads arguments from left to right, as Python or JSON literals, or as Gemma's, whose keys are bare and whose strings
 * stand between {@code <escape>} or {@code <|"|>} tokens. Whitespace between them is skipped.
 */
final class LiteralReader {
    private static final List<String> QUOTES = List.of("\"", "'", "<escape>", "<|\"|>");
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}_.+-]++");
    private static final Pattern UNICODE = Pattern.compile("u\\p{XDigit}{4}");
    private static final Map<String, JsonNode> CONSTANTS =
            Map.of("True", BooleanNode.TRUE, "False", BooleanNode.FALSE, "None", NullNode.instance);

    private final String text;
    private int position;
    private int depth;

    /** A syntax error; {@link #position} is where reading stopped. */
    static final class Invalid extends Exception {
        private static final long serialVersionUID = 1;
    }

    private interface Item {
        void read() throws Invalid;
    }

    LiteralReader(String text, int position) {
        this.text = text;
        this.position = position;
    }

    int position() {
        return position;
    }

    /** Returns the index after the next occurrence of a tag, or the text's length. */
    int after(String tag) {
        int index = text.indexOf(tag, position);
        return index < 0 ? text.length() : index + tag.length();
    }

    /** Consumes a token if it comes next, and returns whether it did. */
    boolean skip(String token) {
        boolean isNext = isAt(token);
        position += isNext ? token.length() : 0;
        return isNext;
    }

    private boolean isAt(String token) {
        while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
            position++;
        }
        return text.startsWith(token, position);
    }

    void expect(String token) throws Invalid {
        if (!skip(token)) {
            throw new Invalid();
        }
    }

    String name() throws Invalid {
        expect("");
        Matcher word = WORD.matcher(text).region(position, text.length());
        if (!word.lookingAt()) {
            throw new Invalid();
        }
        position = word.end();
        return word.group();
    }

    /** Reads {@code (key=value, ...)}. */
    ObjectNode keywords() throws Invalid {
        return pairs("(", "=", ")");
    }

    /** Reads <code>{key: value, ...}</code>. */
    ObjectNode dictionary() throws Invalid {
        return pairs("{", ":", "}");
    }

    private ObjectNode pairs(String open, String separator, String close) throws Invalid {
        ObjectNode pairs = JsonNodeFactory.instance.objectNode();
        items(open, close, () -> {
            String key = isAtString() ? string() : name();
            expect(separator);
            pairs.set(key, value());
        });
        return pairs;
    }

    private void items(String open, String close, Item item) throws Invalid {
        expect(open);
        if (++depth >= JsonCalls.MAX_DEPTH) {
            throw new Invalid();
        }
        while (!skip(close)) {
            item.read();
            if (!isAt(close)) {
                expect(",");
            }
        }
        depth--;
    }

    private JsonNode value() throws Invalid {
        if (isAtString()) {
            return TextNode.valueOf(string());
        }
        if (isAt("{")) {
            return dictionary();
        }
        if (isAt("[")) {
            ArrayNode list = JsonNodeFactory.instance.arrayNode();
            items("[", "]", () -> list.add(value()));
            return list;
        }
        String word = name();
        JsonNode constant = CONSTANTS.get(word);
        return constant != null ? constant : JsonCalls.parse(word).orElseThrow(Invalid::new);
    }

    private boolean isAtString() {
        return QUOTES.stream().anyMatch(this::isAt);
    }

    private String string() throws Invalid {
        String quote = QUOTES.stream().filter(this::isAt).findFirst().orElseThrow(Invalid::new);
        // Nothing is escaped between tokens.
        boolean isRaw = quote.length() > 1;
        StringBuilder value = new StringBuilder();
        for (position += quote.length(); position < text.length(); ) {
            if (text.startsWith(quote, position)) {
                position += quote.length();
                return value.toString();
            }
            char next = text.charAt(position++);
            value.append(next == '\\' && !isRaw && position < text.length() ? escaped() : next);
        }
        throw new Invalid();
    }

    /** Reads the escape sequence after a backslash. As in Python, the backslash is kept if the sequence is unknown. */
    private char escaped() {
        if (UNICODE.matcher(text).region(position, text.length()).lookingAt()) {
            position += 5;
            return (char) HexFormat.fromHexDigits(text, position - 4, position);
        }
        int known = "\\'\"bfnrt".indexOf(text.charAt(position));
        if (known < 0) {
            return '\\';
        }
        position++;
        return "\\'\"\b\f\n\r\t".charAt(known);
    }
}
