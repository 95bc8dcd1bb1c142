package org.waggle.executor.score.reward.judge;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import org.waggle.common.failure.OneLine;

/**
 * The line of comma-separated verdicts that an LLM judge is instructed to end with. {@link VerdictText} also finds
 * verdicts in the other forms that models commonly write.
 *
 * @param form the format of each verdict
 * @param completions how many are judged at once, at least 1
 */
public record VerdictLine(VerdictForm form, int completions) {
    private static final int SHOWN = 80;

    /** Returns the format instruction for the judge's prompt. */
    public String formatInstruction() {
        return "End with a line that has only " + content();
    }

    /** Returns the end of the sentence in the judge's prompt that describes the required verdicts and their format. */
    String content() {
        return completions == 1
                ? form.formatInstruction() + "."
                : "%d verdicts with commas between them, one for each reply in the order above. A verdict is %s."
                        .formatted(completions, form.formatInstruction());
    }

    /** Formats scores in [0, 1], one per completion, as the verdict line that a judge would write. */
    public String text(double... scores) {
        return DoubleStream.of(scores).mapToObj(form::verdict).collect(Collectors.joining(", "));
    }

    /** Returns the scores in a response, [completions]; empty if a verdict is missing, invalid or contradicted. */
    public Optional<double[]> scores(GenerationResponse response) {
        if (!response.flaw().isEmpty()) {
            return Optional.empty();
        }
        List<double[]> readings = VerdictText.candidates(response.finalText(), completions).stream()
                .flatMap(candidate -> scores(candidate).stream())
                .toList();
        return readings.stream()
                .findFirst()
                .filter(first -> readings.stream().allMatch(other -> Arrays.equals(first, other)));
    }

    private Optional<double[]> scores(String candidate) {
        // With a limit, so that a comma at the end isn't lost.
        String[] verdicts = candidate.split(",", -1);
        if (verdicts.length != completions) {
            return Optional.empty();
        }
        double[] scores = new double[completions];
        for (int i = 0; i < completions; i++) {
            OptionalDouble score = form.score(verdicts[i].strip());
            if (score.isEmpty()) {
                return Optional.empty();
            }
            scores[i] = score.getAsDouble();
        }
        return Optional.of(scores);
    }

    /** Returns a message that explains why a response has no scores. */
    public String findError(GenerationResponse response) {
        String last = last(response);
        String shown = last.length() <= SHOWN ? last : "…" + last.substring(last.length() - SHOWN);
        return response.flaw().isEmpty()
                ? "Cannot read the judge's verdict: its last line is '%s' (must have only %s%s)"
                        .formatted(
                                OneLine.of(shown),
                                completions == 1 ? "" : completions + " verdicts, each ",
                                form.formatInstruction())
                : response.flaw();
    }

    private static String last(GenerationResponse response) {
        String text = response.finalText();
        return text.substring(text.lastIndexOf('\n') + 1).strip();
    }
}
