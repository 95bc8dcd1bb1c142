package org.waggle.executor.rollout;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import java.util.List;
import org.waggle.common.data.Completion;

/**
 * The tags that a prompt ends with, which its completions only close. What is opened further up, in the question or the
 * system's words, isn't the completion's to close.
 */
public final class OpenedTags {
    private static final Pattern AT_END = Pattern.compile("(?:<[A-Za-z][A-Za-z0-9_-]*>\\s*)+\\z");

    private OpenedTags() {}

    /** The completions of a prompt, with a note of what it left open, if it did. */
    public static List<Completion> noted(String prompt, List<Completion> completions) {
        Matcher opened = AT_END.matcher(prompt);
        return opened.find()
                ? completions.stream()
                        .map(each -> each.with(Completion.OPENED, opened.group().strip()))
                        .toList()
                : completions;
    }
}
