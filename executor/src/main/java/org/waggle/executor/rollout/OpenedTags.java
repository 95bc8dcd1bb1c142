package org.waggle.executor.rollout;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import org.waggle.common.data.Completion;

/**
 * Finds the opening tags at the end of a prompt, which its completions have to close. Earlier tags, in the question or
 * system prompt, are ignored.
 */
public final class OpenedTags {
    private static final Pattern AT_END = Pattern.compile("(?:<[A-Za-z][A-Za-z0-9_-]*>\\s*)+\\z");

    private OpenedTags() {}

    /** Returns the completions, annotated with any tags that the prompt left open. */
    public static List<Completion> noted(String prompt, List<Completion> completions) {
        String opened = of(prompt);
        return opened.isEmpty()
                ? completions
                : completions.stream()
                        .map(each -> each.with(Completion.OPENED, opened))
                        .toList();
    }

    /** Returns the tags that a prompt leaves open; empty if there are none. */
    public static String of(String prompt) {
        Matcher opened = AT_END.matcher(prompt);
        return opened.find() ? opened.group().strip() : "";
    }
}
