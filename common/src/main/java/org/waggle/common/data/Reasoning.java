package org.waggle.common.data;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An assistant turn, split as transformers' response parser splits it, except that all reasoning blocks are kept. A
 * block runs from {@code <think>}, Mistral's {@code [THINK]} or Gemma 4's {@code <|channel>thought} to its closing tag
 * or the end of the turn. A closing tag without a block is content, except that Gemma 4's ends a block that the prompt
 * began.
 *
 * @param reasoning the blocks without their tags and surrounding whitespace, joined by line breaks; empty if none
 * @param content the rest, without the whitespace that follows a block
 */
public record Reasoning(String reasoning, String content) {
    /** Matches the tag that opens a reasoning block, such as {@code <think>}. */
    public static final Pattern OPENING = Pattern.compile("<think>|\\[THINK]|<\\|channel>(?:thought)?");

    /** The tokens that open and close Gemma 4's reasoning. The first is followed by the channel's name. */
    public static final List<String> CHANNEL_TAGS = List.of("<|channel>", "<channel|>");

    private static final String CHANNEL = CHANNEL_TAGS.get(0);
    private static final String END_OF_CHANNEL = CHANNEL_TAGS.get(1);
    private static final Pattern OPENING_AT_END = Pattern.compile("(?:%s)\\z".formatted(OPENING));
    private static final int LONGEST_TAG = 17;

    /** Group 1 is present in a closing tag. An opening tag after a quotation mark is only mentioned. */
    private static final Pattern ANY_TAG =
            Pattern.compile("(?i)(</(?:%1$s)>|\\[/THINK]|<channel\\|>)|(?<![\"'`])(?:<(?:%1$s)>|\\[THINK]|<\\|channel>)"
                    .formatted("think|thinking|reasoning|thought"));

    /**
     * Splits a turn.
     *
     * @param prompt what precedes the turn, or its end, such as {@link Completion#OPENED}: chat templates may open the
     *     block themselves
     * @param text the turn without its tool calls, as in {@link Action#text}
     */
    public static Reasoning split(String prompt, String text) {
        String opened = openedBy(prompt) + text;
        // After a tool's result, the template may open a block that the episode's first prompt did not.
        int closing = opened.indexOf(END_OF_CHANNEL);
        String turn = closing >= 0 && opened.lastIndexOf(CHANNEL, closing) < 0 ? CHANNEL + "thought" + opened : opened;
        List<String> blocks = new ArrayList<>();
        StringBuilder content = new StringBuilder();
        Matcher opening = OPENING.matcher(turn);
        int done = 0;
        while (opening.find(done)) {
            content.append(turn, done, opening.start());
            done = endOfBlock(turn, opening.group(), opening.end());
            String block = turn.substring(opening.end(), done);
            blocks.add(block.replace(closing(opening.group()), "").strip());
            while (done < turn.length() && Character.isWhitespace(turn.charAt(done))) {
                done++;
            }
        }
        return new Reasoning(
                String.join("\n", blocks).strip(),
                content.append(turn, done, turn.length()).toString());
    }

    /**
     * Returns whether the last reasoning tag of a turn opens a block. Besides the models' own tags, this knows those
     * that prompts ask for: {@code <thinking>}, {@code <reasoning>} and {@code <thought>}.
     *
     * @param turn the text, preceded by any tags that its prompt left open
     */
    public static boolean isUnfinished(String turn) {
        boolean isOpen = false;
        for (Matcher tag = ANY_TAG.matcher(turn); tag.find(); ) {
            isOpen = tag.group(1) == null;
        }
        return isOpen;
    }

    /** Returns the opening reasoning tag at the end of a prompt, such as {@code <think>}; empty if there is none. */
    public static String openedBy(String prompt) {
        String stripped = prompt.stripTrailing();
        String end = stripped.substring(Math.max(0, stripped.length() - LONGEST_TAG));
        Matcher tag = OPENING_AT_END.matcher(end);
        return tag.find() ? tag.group() : "";
    }

    /**
     * Returns the text after the last {@code </think>}, {@code [/THINK]} or {@code <channel|>}, or all of it if there
     * is none. The opening tag is not needed, since it may be in the prompt.
     */
    public static String after(String text) {
        int end = 0;
        for (String tag : List.of(Action.END_OF_REASONING, "[/THINK]", END_OF_CHANNEL)) {
            int index = text.lastIndexOf(tag);
            end = index < 0 ? end : Math.max(end, index + tag.length());
        }
        return text.substring(end);
    }

    /**
     * Returns what a turn says apart from its finished reasoning. That is the text {@link #after} the model's own
     * reasoning, without the blocks that a prompt asked for, which may also follow the answer.
     *
     * @param opened the tags that the prompt left open, as in {@link Completion#OPENED}
     */
    public static String reply(String opened, String text) {
        String rest = after(text);
        StringBuilder reply = new StringBuilder();
        boolean isOpen = rest.length() == text.length() && isUnfinished(opened);
        int done = 0;
        for (Matcher tag = ANY_TAG.matcher(rest); tag.find(); isOpen = tag.group(1) == null) {
            if (isOpen && tag.group(1) != null) {
                done = tag.end();
            } else if (!isOpen) {
                reply.append(rest, done, tag.start());
                done = tag.start();
            }
        }
        reply.append(rest, done, rest.length());
        return reply.length() == text.length() ? text : reply.toString().strip();
    }

    /** Returns the index after the tag that closes a block, or the text's length if there is none. */
    public static int endOfBlock(String text, String openingTag, int from) {
        String closing = closing(openingTag);
        int index = text.indexOf(closing, from);
        return index < 0 ? text.length() : index + closing.length();
    }

    private static String closing(String openingTag) {
        return openingTag.startsWith(CHANNEL) ? END_OF_CHANNEL : openingTag.charAt(0) + "/" + openingTag.substring(1);
    }
}
