package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.waggle.common.failure.RunException;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * Splits a completion into reasoning steps: the non-blank parts between separators.
 *
 * @param separator text between two steps; empty to treat the whole completion as one step
 */
public record ReasoningSteps(String separator) implements Serializable {
    /** Number of steps, at least 1. */
    public int count(String text) {
        return prefixes(text).size();
    }

    /** Returns the completion's prefix up to the end of each step, [steps]; the last is the whole completion. */
    public List<String> prefixes(String text) {
        List<String> prefixes = new ArrayList<>();
        int end = 0;
        for (String part : parts(text)) {
            end += part.length();
            if (!part.isBlank()) {
                prefixes.add(text.substring(0, end));
            }
            end += separator.length();
        }
        if (!prefixes.isEmpty()) {
            prefixes.remove(prefixes.size() - 1);
        }
        prefixes.add(text);
        return prefixes;
    }

    /** Returns the number of tokens up to the end of each step, [steps]. The last step ends with the completion. */
    public int[] ends(Tokenizer tokenizer, int[] tokens) {
        List<String> prefixes = prefixes(tokenizer.decode(tokens));
        int[] ends = new int[prefixes.size()];
        ends[ends.length - 1] = tokens.length;
        for (int step = 0; step < ends.length - 1; step++) {
            ends[step] = tokens(tokenizer, tokens, prefixes.get(step).length());
        }
        return ends;
    }

    /**
     * Returns the number of tokens up to the end of each step of a completion, [steps]. Lines that the chat template
     * adds before the completion, such as Qwen3's empty reasoning block, do not count as steps.
     */
    public int[] ends(Tokenizer tokenizer, int[] tokens, String completion) {
        int[] ends = ends(tokenizer, tokens);
        return Arrays.copyOfRange(ends, Math.max(0, ends.length - count(completion)), ends.length);
    }

    /**
     * Returns the number of tokens up to the end of each given step, [steps]. Steps may contain the separator.
     *
     * @param tokens the completion's tokens; the last step ends at the last token
     * @throws RunException if a step is blank or does not occur in the decoded tokens
     */
    static int[] locate(Tokenizer tokenizer, int[] tokens, List<String> steps) {
        String text = tokenizer.decode(tokens);
        int[] ends = new int[steps.size()];
        int begin = text.length();
        // Backwards, because a chat template may put text of its own first, such as an empty reasoning block.
        for (int step = ends.length - 1; step >= 0; step--) {
            String normalized =
                    tokenizer.decode(tokenizer.encode(steps.get(step))).strip();
            begin = text.lastIndexOf(normalized, begin - normalized.length());
            if (begin < 0 || normalized.isEmpty()) {
                throw RunException.input(
                        "Cannot label step %d of a completion: it is blank, or the chat template alters it", step + 1);
            }
            ends[step] = tokens(tokenizer, tokens, begin + normalized.length());
        }
        ends[ends.length - 1] = tokens.length;
        return ends;
    }

    private String[] parts(String text) {
        return separator.isEmpty() ? new String[] {text} : text.split(Pattern.quote(separator), -1);
    }

    /**
     * Returns the smallest number of leading tokens whose decoded text has at least {@code characters} characters. The
     * last of these tokens may extend past a reasoning step into the separator.
     */
    private static int tokens(Tokenizer tokenizer, int[] tokens, int characters) {
        int low = 1;
        int high = tokens.length;
        while (low < high) {
            int middle = (low + high) / 2;
            if (tokenizer.decode(Arrays.copyOf(tokens, middle)).length() >= characters) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
