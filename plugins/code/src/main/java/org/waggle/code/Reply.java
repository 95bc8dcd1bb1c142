package org.waggle.code;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Reasoning;
import org.waggle.common.episode.Trajectory;

/** A text with Python code in Markdown fences, in an {@code <answer>} or {@code <code>} tag, or by itself. */
final class Reply {
    private static final Pattern FENCE = Pattern.compile("(?<!`)(`{3,}+) *+([\\w+#-]*+) *+(?:</\\w+>)?\\s*+$");
    private static final Pattern PYTHON = Pattern.compile("(?i)|py(?:thon)?3?");
    private static final Pattern IMPORT = Pattern.compile("(?:from [\\w.]++ )?import ");
    private static final Pattern NAME = Pattern.compile("(?U)(?<![\\w.])\\w++");
    private static final Pattern BOUND =
            Pattern.compile("(?U)\\b(?:def|class|import|as) ++(\\w++)|\\b(\\w++) *+=(?!=)");
    private static final Pattern READS = Pattern.compile("\\binput\\(|\\bstdin\\b");
    private static final Pattern SENTENCE = Pattern.compile("[A-Z][a-z']++ (?!(?:if|in|and|or|for|else) )[a-zA-Z`]");
    private static final Pattern TRIPLE_QUOTE = Pattern.compile("\"{3}|'{3}");
    private static final Pattern TAG = Pattern.compile("(?m)^ *+<(answer|code)>");

    private final List<String> blocks;

    Reply(String text) {
        this.blocks = blocks(untagged(text));
    }

    /** Returns the last turn of a completion, without its reasoning. */
    static Reply of(Completion completion) {
        String turn = Trajectory.of(completion)
                .flatMap(Trajectory::lastTurn)
                .map(last -> last.action().text())
                .orElse(completion.text());
        return new Reply(Reasoning.reply(completion.extra().getOrDefault(Completion.OPENED, ""), turn));
    }

    /**
     * Returns the last block that matches. The text before any fence is the last resort, since the prompt may have
     * opened the block.
     */
    Optional<String> lastBlock(Predicate<String> isWanted) {
        return blocks.stream().filter(isWanted).reduce((earlier, later) -> later);
    }

    /** Returns the first fenced block, or else the unfenced code. */
    String firstBlock() {
        return blocks.get(Math.min(1, blocks.size() - 1));
    }

    /**
     * Returns a block without its indentation, after the earlier blocks that it needs: those that only import, and the
     * last to define each function or class that it uses and lacks.
     */
    String withNeeded(String block) {
        String program = dedent(block);
        for (int index = blocks.indexOf(block) - 1; index >= 0; index--) {
            String earlier = dedent(blocks.get(index));
            if (onlyImports(earlier) || supplies(earlier, program)) {
                program = earlier + program;
            }
        }
        return program;
    }

    private static boolean onlyImports(String code) {
        return code.lines()
                .allMatch(line -> line.isBlank() || IMPORT.matcher(line).lookingAt());
    }

    private static boolean supplies(String earlier, String program) {
        Set<String> used =
                NAME.matcher(program).results().map(MatchResult::group).collect(Collectors.toSet());
        BOUND.matcher(program).results().forEach(name -> used.remove(name.group(name.group(1) == null ? 2 : 1)));
        // A block that reads is a draft, and would take the program's input.
        return !READS.matcher(earlier).find() && Definitions.defines(earlier, used::contains);
    }

    /** Returns the text before the first fence, followed by the blocks of Python. The last may be unclosed. */
    private static List<String> blocks(String text) {
        List<StringBuilder> blocks = new ArrayList<>(List.of(new StringBuilder()));
        StringBuilder current = blocks.get(0);
        int openTicks = 0;
        for (String line : text.lines().toList()) {
            Matcher fence = FENCE.matcher(line);
            if (!fence.find()
                    || (openTicks > 0
                            && (fence.group(1).length() < openTicks
                                    || !fence.group(2).isEmpty()))) {
                current.append(line).append('\n');
                continue;
            }
            current.append(line, 0, fence.start());
            current = new StringBuilder();
            openTicks = openTicks > 0 ? 0 : fence.group(1).length();
            if (openTicks > 0 && PYTHON.matcher(fence.group(2)).matches()) {
                blocks.add(current);
            }
        }
        return Stream.concat(
                        Stream.of(withoutProse(blocks.get(0).toString())),
                        blocks.stream().skip(1).map(StringBuilder::toString))
                .toList();
    }

    /** Returns the first code among sentences. Small models often explain a program without fencing it. */
    private static String withoutProse(String unfenced) {
        StringBuilder code = new StringBuilder();
        long quotes = 0;
        for (String line : unfenced.lines()
                .dropWhile(each -> each.isBlank() || SENTENCE.matcher(each).lookingAt())
                .toList()) {
            if (quotes % 2 == 0 && SENTENCE.matcher(line).lookingAt()) {
                break;
            }
            quotes += TRIPLE_QUOTE.matcher(line).results().count();
            code.append(line).append('\n');
        }
        return code.toString();
    }

    /** Fences take precedence, since the code in them may mention such a tag. */
    private static String untagged(String text) {
        Matcher tag = TAG.matcher(text);
        if (text.contains("```") || !tag.find()) {
            return text;
        }
        int end = text.lastIndexOf("</" + tag.group(1) + ">");
        return text.substring(tag.end(), end < tag.end() ? text.length() : end);
    }

    /**
     * Removes the first line's indentation: from all lines in a Markdown list, or from itself if it is a stray space.
     */
    static String dedent(String code) {
        String first = code.lines().dropWhile(String::isBlank).findFirst().orElse("");
        String indent = first.substring(0, first.length() - first.stripLeading().length());
        return code.lines().allMatch(line -> line.isBlank() || line.startsWith(indent))
                ? code.lines()
                        .map(line -> line.substring(Math.min(indent.length(), line.length())) + "\n")
                        .collect(Collectors.joining())
                : code.stripLeading();
    }
}
