package org.waggle.research.judge;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.score.reward.judge.GenerationRequest;
import org.waggle.executor.score.reward.judge.GenerationResponse;
import org.waggle.executor.score.reward.judge.JudgeReasoning;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.JudgeWrapper;
import org.waggle.executor.score.reward.judge.TextGenerator;
import org.waggle.executor.score.reward.judge.VerdictForm;

/**
 * A generative process reward model (SPARK, arXiv:2512.03244): one response checks and labels every step, and ends with
 * a verdict. Each label is decided by the majority of the readable votes; a tie counts as incorrect. With k correct
 * steps of n and the verdict y in {0, 1}, the score is {@code w · k / n + (1 - w) · y}.
 *
 * <p>The step scores are the fractions of votes for "correct". The first response that agrees with the majority on all
 * labels is stored as a {@link Critique}: the paper's step-level self-consistency.
 */
@Doc("A generative process reward model (SPARK): an LLM judge verifies all steps in one response, and majority"
        + " votes label them. Also generates training data for such a judge, without ground truth.")
public record ProcessJudge(
        @Doc("Reward of type judge with a separator and a yes-no verdict.")
        Reward judge,

        @Default("0")
        @Doc("Weight of the fraction of correct steps, in [0, 1]; the final verdict has the rest. The paper's"
                + " step-augmented reward has 0.4.")
        double stepWeight)
        implements JudgeWrapper {

    public ProcessJudge {
        JudgeReward verifier = JudgeReward.of(judge);
        Check.that(
                !verifier.separator().isEmpty(), "judge.separator", "''", "must separate the steps, such as \"\\n\"");
        Check.that(verifier.verdict() instanceof VerdictForm.YesNo, "judge.verdict", "grade", "must be yes-no");
        Check.that(!verifier.criteria(), "judge.criteria", true, "must be false");
        Check.that(
                verifier.reasoning() == JudgeReasoning.BRIEF,
                "judge.reasoning",
                verifier.reasoning().name().toLowerCase(Locale.ROOT),
                "must not be set: this judge reasons step by step");
        Check.that(stepWeight >= 0 && stepWeight <= 1, "step-weight", stepWeight, "must be in [0, 1]");
    }

    @Override
    public Scores score(Group group, StepContext context) {
        JudgeReward verifier = JudgeReward.of(judge);
        TextGenerator generator = verifier.generator(group.problem());
        List<List<String>> steps = group.completions().stream()
                .map(completion -> steps(completion.text()))
                .toList();
        List<GenerationRequest> requests = IntStream.range(0, group.size())
                .mapToObj(i -> new GenerationRequest(
                        prompt(group.problem(), steps.get(i)),
                        verifier.votes(),
                        context.seed().at(group.completions().get(i).sample())))
                .toList();
        List<List<GenerationResponse>> responses = generator.responses(requests, verifier.settings(verifier.votes()));
        return IntStream.range(0, group.size())
                .mapToObj(i -> counted(
                        generator,
                        requests.get(i),
                        responses.get(i),
                        steps.get(i).size()))
                .reduce(Scores.of(), Scores::followedBy);
    }

    /** Splits a completion into its non-blank steps. A blank completion counts as one step. */
    private List<String> steps(String text) {
        List<String> steps = Stream.of(
                        text.split(Pattern.quote(JudgeReward.of(judge).separator()), -1))
                .filter(step -> !step.isBlank())
                .toList();
        return steps.isEmpty() ? List.of("") : steps;
    }

    private String prompt(Problem problem, List<String> steps) {
        String numbered = IntStream.range(0, steps.size())
                .mapToObj(step -> "Step %d: %s".formatted(step + 1, steps.get(step)))
                .collect(Collectors.joining("\n"));
        return JudgeReward.of(judge).text().of(problem, List.of(numbered), "", Verification.instruction(steps.size()));
    }

    /**
     * Scores one completion by majority vote over the judge's responses; the score is NaN if no response can be parsed.
     */
    private Scores counted(
            TextGenerator generator, GenerationRequest request, List<GenerationResponse> responses, int steps) {
        List<Verification> votes = responses.stream()
                .flatMap(response -> Verification.of(response, steps).stream())
                .toList();
        if (votes.isEmpty()) {
            GenerationResponse first = responses.get(0);
            Remark why = new Remark(
                    generator.redacted(first.text()), generator.redacted(Verification.findError(first, steps)));
            return new Scores(new double[] {Double.NaN}, new double[1][0], List.of(why));
        }
        double[] shares = IntStream.rangeClosed(0, steps)
                .mapToDouble(label -> (double) votes.stream()
                                .filter(vote -> vote.labels().get(label))
                                .count()
                        / votes.size())
                .toArray();
        List<Boolean> majority =
                DoubleStream.of(shares).mapToObj(share -> share > 0.5).toList();
        double correctSteps = Collections.frequency(majority.subList(0, steps), true);
        double score = stepWeight * correctSteps / steps + (majority.get(steps) ? 1 - stepWeight : 0);
        List<Critique> consensus = votes.stream()
                .filter(vote -> vote.labels().equals(majority))
                .limit(1)
                .map(vote -> Critique.selected(request.text(), vote.text()))
                .toList();
        Remark remark = new Remark(
                generator.redacted(
                        consensus.isEmpty()
                                ? votes.get(0).text()
                                : consensus.get(0).completion()),
                "",
                true,
                Critique.column(consensus, generator),
                Map.of("completions/mean_steps", List.of((double) steps)));
        return new Scores(new double[] {score}, new double[][] {Arrays.copyOf(shares, steps)}, List.of(remark));
    }
}
