package org.waggle.testbeds.tool;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.StepContext;
import org.waggle.common.spi.Verifier;
import org.waggle.common.spi.Verifier.UnfinishedReasoning;
import org.waggle.executor.prompt.HermesCalls;
import org.waggle.executor.score.reward.FormatTags;

/**
 * Scores a completion's tool calls against the ground truth:
 *
 * <pre>r = s · form + (1 - s) · calls,    s moves from first-form-share to last-form-share over the phase</pre>
 *
 * The format term, form, is 1 if the reply has the ground truth's tags and nothing else, else 0. The calls term is
 * {@link ToolCredit}, or 0 without tags or valid JSON. If the row has tools, calls in the model's own syntax count as
 * tagged.
 *
 * <p>Paper: ToolRL (arXiv:2504.13958). Its form in {0, 1} plus calls in [-3, 3] equals this reward with s = 1/7, up to
 * a scale and offset that {@code group-mean} removes. It reports that shifting weight smoothly from format to calls
 * helps; starting at one half is our choice. If the ground truth has no call, the paper's second term is constant, so
 * only the format matters; here the score is then the format term. Evaluation uses the s of a phase's first step. For
 * any s strictly between 0 and 1, only a perfect completion scores 1.
 */
@Doc("Scores tool calls against the ground truth in [0, 1], with credit for format, tool names, parameter"
        + " names and values.")
public record ToolCalls(
        @Default("0.5") @Doc("Weight of the format reward at the start of the phase, in [0, 1].")
        double firstFormShare,

        @Default("0.142857")
        @Doc("Weight of the format reward at the end of the phase, in [0, 1]. It is interpolated in between.")
        double lastFormShare,

        @Default("true") @Doc("Whether partly correct calls get partial credit.")
        boolean partialCredit,

        @Default("false") @Doc("Whether the completion must start with a think block.")
        boolean think,

        @Default("zero") @Doc(UnfinishedReasoning.DOC) UnfinishedReasoning unfinishedReasoning)
        implements Verifier {
    private static final List<String> TAGS = List.of(SyntheticCall.TAG, "response");
    private static final Pattern BETWEEN_CALLS = Pattern.compile("</%1$s>\\s*+<%1$s>".formatted(SyntheticCall.TAG));

    public ToolCalls {
        check("first-form-share", firstFormShare);
        check("last-form-share", lastFormShare);
    }

    private static void check(String key, double share) {
        Check.that(share >= 0 && share <= 1, key, share, "must be in [0, 1]");
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of("answer");
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        double share = context.between(firstFormShare, lastFormShare);
        Problem problem = group.problem();
        String answer = problem.answerFor("tool-calls");
        List<SyntheticCall> right = right(problem, answer);
        FormatTags form = new FormatTags(tags(answer, right), UnfinishedReasoning.ZERO);
        boolean needsOneBlock = answer.contains("<" + SyntheticCall.TAG + ">")
                && !BETWEEN_CALLS.matcher(answer).find();
        return Scores.of(group.completions().stream()
                .mapToDouble(completion -> {
                    if (withholdsCredit(completion)) {
                        return 0;
                    }
                    boolean isTagged = SyntheticCall.ofCompletion(
                                    completion.reply().text())
                            .isPresent();
                    Completion turn = isTagged ? completion : HermesCalls.in(problem, completion);
                    Completion shown = think ? turn : turn.reply();
                    double formed = form.verify(problem, needsOneBlock ? shown : inOneBlock(shown));
                    return right.isEmpty() ? formed : share * formed + (1 - share) * credit(turn.reply(), right);
                })
                .toArray());
    }

    /** Joins adjacent blocks of calls, since chat templates such as Qwen's give each parallel call its own tags. */
    private static Completion inOneBlock(Completion reply) {
        return reply.withText(BETWEEN_CALLS.matcher(reply.text()).replaceAll("\n"));
    }

    private double credit(Completion reply, List<SyntheticCall> right) {
        double credit = SyntheticCall.ofCompletion(reply.text())
                .map(calls -> ToolCredit.of(calls, right))
                .orElse(0.0);
        return partialCredit || credit == 1 ? credit : 0;
    }

    /**
     * Returns the required tags in the ground truth's order. For an untagged ground truth, the tag depends on whether
     * it has calls.
     */
    private List<String> tags(String answer, List<SyntheticCall> right) {
        List<String> tags = new ArrayList<>(TAGS);
        tags.removeIf(tag -> !answer.contains("<" + tag + ">"));
        tags.sort(Comparator.comparingInt(tag -> answer.indexOf("<" + tag + ">")));
        if (tags.isEmpty()) {
            tags.add(right.isEmpty() ? "response" : SyntheticCall.TAG);
        }
        if (think) {
            tags.add(0, "think");
        }
        return tags;
    }

    private static List<SyntheticCall> right(Problem problem, String answer) {
        boolean isTagged = TAGS.stream().anyMatch(tag -> answer.contains("<" + tag + ">"));
        if (isTagged && !answer.contains("<" + SyntheticCall.TAG + ">")) {
            return List.of();
        }
        Optional<List<SyntheticCall>> calls = isTagged ? SyntheticCall.ofCompletion(answer) : SyntheticCall.of(answer);
        return calls.orElseThrow(() -> RunException.input(
                "Invalid answer: '%s' of problem %s (must have calls such as {\"name\": \"timer\", \"parameters\": {\"minutes\": 5}}, between <tool_call> and </tool_call> or alone)",
                answer, problem.id()));
    }
}
