package org.waggle.driver.dataset.format;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Recognizes text that is already formatted with a common chat template, which need not be the trained model's
 * template.
 */
public final class RenderedChat {
    private static final Pattern START =
            Pattern.compile("\\s*+(?:<s>|<bos>|<\\|(?:begin_of_text|startoftext|endoftext)\\|>)?\\s*+"
                    + "(<\\|(?:im_start|start_header_id|start_of_role|start|system|user)\\|>|<start_of_turn>|<\\|turn>"
                    + "|\\[INST]|\\[SYSTEM_PROMPT]|<\uFF5Cbegin\u2581of\u2581sentence\uFF5C>)");

    private RenderedChat() {}

    /** Returns the chat template's start-of-turn marker with which the text begins, if any. */
    public static Optional<String> marker(String text) {
        Matcher start = START.matcher(text);
        return start.lookingAt() ? Optional.of(start.group(1)) : Optional.empty();
    }
}
