package org.waggle.research.judge;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.prompt.task.Labels;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.reward.judge.GenerationRequest;
import org.waggle.executor.score.reward.judge.GenerationResponse;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.JudgeWrapper;
import org.waggle.executor.score.reward.judge.TextGenerator;

/**
 * Rejection sampling of an LLM judge's critiques on labelled data. The score is the fraction of the sampled critiques
 * with the correct verdict, and each readable one is stored as a {@link Critique}. A pair is shown in alternating
 * orders, starting with a random one.
 *
 * <p>Papers: with {@code hint} and {@code skip-easy}, the rejective fine-tuning of DeepSeek-GRM (arXiv:2504.02495).
 * Without them, the cold start and rejection sampling of UnifiedReward-Think (arXiv:2505.03318).
 */
@Doc("Generates training data for an LLM judge in a score phase: samples critiques of labelled completions or"
        + " pairs, and keeps the correct ones. Returns the judge's accuracy.")
public record Critiques(
        @Doc("Reward of type judge that writes the critiques; with compares for preference pairs.")
        Reward judge,

        @Default("3") @Doc("Critiques per example, >= 1, at the judge's sampling.temperature. One is decoded greedily.")
        int samples,

        @Default("false")
        @Doc("Whether to sample once more, with the correct verdict in the prompt, if no critique is usable.")
        boolean hint,

        @Default("false") @Doc("Whether to keep no critique of an example that was judged correctly every time.")
        boolean skipEasy)
        implements JudgeWrapper {

    public Critiques {
        JudgeReward writer = JudgeReward.of(judge);
        Check.that(!writer.criteria(), "judge.criteria", true, "must be false; for rubrics, use type: open-rubrics");
        Check.that(
                writer.separator().isEmpty(),
                "judge.separator",
                OneLine.of(writer.separator()),
                "must be empty; for steps, use type: process-judge");
        Check.that(samples >= 1, "samples", samples, "must be >= 1");
        Check.that(!skipEasy || samples > 1, "samples", samples, "must be > 1 with skip-easy");
    }

    @Override
    public Optional<Activity> watchedActivity() {
        return Optional.of(Critique.KEPT);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return JudgeReward.of(judge).compares() ? Set.of() : Set.of(RowTask.LABEL);
    }

    @Override
    public boolean judgesAlone() {
        return false;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        JudgeReward writer = JudgeReward.of(judge);
        TextGenerator generator = writer.generator(group.problem());
        Seed seed = context.seed();
        List<LabelledQuestion> questions = questions(writer, group, seed);
        List<GenerationResponse> responses = generator
                .responses(
                        IntStream.range(0, samples)
                                .mapToObj(i ->
                                        new GenerationRequest(questions.get(i).prompt(), 1, seed.at(i)))
                                .toList(),
                        writer.settings(samples))
                .stream()
                .map(one -> one.get(0))
                .toList();
        List<Critique> critiques = graded(questions, responses);
        double accuracy = (double) critiques.stream().filter(Critique::correct).count() / samples;
        if (hint && accuracy < 1 && critiques.stream().noneMatch(Critique::kept)) {
            hinted(generator, questions.get(0), seed.at("hint")).ifPresent(critiques::add);
        }
        if (critiques.isEmpty()) {
            return JudgeReward.failed(
                    group.size(), generator.redacted(questions.get(0).line().findError(responses.get(0))));
        }
        return Critique.ofGroup(group, accuracy, "", critiques, generator);
    }

    /** Returns the judge's prompt and the correct verdict for each critique to be sampled. */
    private List<LabelledQuestion> questions(JudgeReward writer, Group group, Seed seed) {
        if (writer.compares()) {
            List<LabelledQuestion> orders = LabelledQuestion.bothOrders(writer, group, "");
            int first = (int) seed.at("order").below(2);
            return IntStream.range(first, first + samples)
                    .mapToObj(sample -> orders.get(sample % 2))
                    .toList();
        }
        String text = group.completions().get(0).text();
        Map<String, String> row = group.problem().extra();
        String label = row.get(RowTask.LABEL);
        if (label == null || group.size() > 1 || !text.equals(row.getOrDefault(RowTask.COMPLETION, text))) {
            throw RunException.input("Missing value: label (use this reward in a score phase on labelled completions,"
                    + " or set judge.compares for preference pairs)");
        }
        double score = DoubleStream.of(Labels.parse(label)).min().orElseThrow();
        return Collections.nCopies(samples, LabelledQuestion.of(writer, group.problem(), List.of(text), "", score));
    }

    /** Grades the judge's responses against the correct verdict, and returns the parsable responses as critiques. */
    private List<Critique> graded(List<LabelledQuestion> questions, List<GenerationResponse> responses) {
        boolean isSkipped = skipEasy
                && IntStream.range(0, samples)
                        .allMatch(i ->
                                questions.get(i).isAnsweredBy(responses.get(i)).orElse(false));
        List<Critique> critiques = new ArrayList<>();
        for (int i = 0; i < samples; i++) {
            GenerationResponse response = responses.get(i);
            String prompt = questions.get(i).prompt();
            questions
                    .get(i)
                    .isAnsweredBy(response)
                    .ifPresent(isCorrect -> critiques.add(new Critique(
                            prompt,
                            response.text(),
                            isCorrect,
                            false,
                            isCorrect && !isSkipped && isWellFormed(response))));
        }
        return critiques;
    }

    private Optional<Critique> hinted(TextGenerator generator, LabelledQuestion question, Seed seed) {
        String prompt = "%s\n\nHint: the correct verdict is \"%s\". Justify it without mentioning this hint."
                .formatted(question.prompt(), question.verdict());
        GenerationResponse response =
                generator.response(prompt, seed, JudgeReward.of(judge).settings(samples));
        return question.isAnsweredBy(response)
                .map(isCorrect -> new Critique(
                        question.prompt(), response.text(), isCorrect, true, isCorrect && isWellFormed(response)));
    }

    private boolean isWellFormed(GenerationResponse response) {
        return JudgeReward.of(judge).reasoning().isFollowedBy(response);
    }
}
