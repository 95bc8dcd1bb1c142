package org.waggle.executor.prompt.task;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.waggle.common.failure.Check;

/**
 * Text with placeholders, such as {@code What is {a} + {b}?}.
 *
 * @param text the template; text in braces that is not a known placeholder is left unchanged
 */
public record PromptTemplate(String text) {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{([^{}]*)}");

    /** Checks that the prompt contains every placeholder. */
    public static void check(String prompt, String... places) {
        for (String location : places) {
            Check.that(prompt.contains("{" + location + "}"), "prompt", prompt, "must contain {" + location + "}");
        }
    }

    /** Returns the text with its placeholders replaced. Braces inside a value are not expanded. */
    public String filled(Map<String, ?> values) {
        return PLACEHOLDER.matcher(text).replaceAll(placeholder -> {
            Object value = values.get(placeholder.group(1));
            return Matcher.quoteReplacement(value == null ? placeholder.group() : value.toString());
        });
    }
}
