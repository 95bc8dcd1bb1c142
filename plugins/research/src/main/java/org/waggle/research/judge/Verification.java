package org.waggle.research.judge;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.executor.score.reward.judge.GenerationResponse;
import org.waggle.executor.score.reward.judge.VerdictForm;
import org.waggle.executor.score.reward.judge.VerdictLine;

/**
 * A response that labels each step of a completion and ends with a verdict on the whole.
 *
 * @param text the response
 * @param labels whether each step is correct, and last whether the completion is, [steps + 1]
 */
record Verification(String text, List<Boolean> labels) {
    private static final VerdictLine LAST_LINE = new VerdictLine(new VerdictForm.YesNo(), 1);
    private static final Pattern LABEL =
            Pattern.compile("(?im)^[ *_#>-]*step (\\d{1,4})[ *_]*:[ *_]*(correct|incorrect)[ *_.]*$");

    /** Returns the instruction that requests this format. */
    static String instruction(int steps) {
        return ("Verify each of the %d steps in order, also after a mistake. For step N, write your check and then a"
                        + " line that has only \"Step N: correct\" or \"Step N: incorrect\". %s")
                .formatted(steps, LAST_LINE.formatInstruction());
    }

    /**
     * Parses a judge's response; empty unless it has a verdict and labels the steps from 1 to {@code steps}, once and
     * in order.
     */
    static Optional<Verification> of(GenerationResponse response, int steps) {
        List<Boolean> labels = new ArrayList<>();
        for (MatchResult label : LABEL.matcher(response.finalText()).results().toList()) {
            if (Integer.parseInt(label.group(1)) != labels.size() + 1) {
                return Optional.empty();
            }
            labels.add(label.group(2).equalsIgnoreCase("correct"));
        }
        return LAST_LINE
                .scores(response)
                .filter(any -> labels.size() == steps)
                .map(verdict -> new Verification(
                        response.text(),
                        Stream.concat(labels.stream(), Stream.of(verdict[0] == 1))
                                .toList()));
    }

    /** Returns why a judge's response cannot be parsed. */
    static String findError(GenerationResponse response, int steps) {
        return LAST_LINE.scores(response).isEmpty()
                ? LAST_LINE.findError(response)
                : ("Cannot read the judge's step labels (must be one line 'Step N: correct' or 'Step N: incorrect' for"
                                + " each N from 1 to %d, in order)")
                        .formatted(steps);
    }
}
