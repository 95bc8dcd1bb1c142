package org.waggle.research.judge;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.prompt.Transcript;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.reward.judge.GenerationResponse;
import org.waggle.executor.score.reward.judge.JudgeReward;
import org.waggle.executor.score.reward.judge.JudgeWrapper;
import org.waggle.executor.score.reward.judge.TextGenerator;

/**
 * Contrastive rubric generation with the preference-label consistency filter (OpenRubrics, arXiv:2510.07743). The judge
 * derives hard rules and principles from a labelled pair. A rubric is accepted if the judge, given the rubric but not
 * the label, prefers the chosen completion in both orders. The score is 1 if a rubric was accepted, else 0.
 *
 * <p>An accepted rubric gives three {@link Critique}s: the rubric for the prompt alone, and the two judgements. Beyond
 * the paper, a rubric is rejected if it copies eight consecutive words from one completion only, as a judge could then
 * match the text instead of applying rules.
 */
@Doc("Generates rubrics from preference pairs in a score phase (OpenRubrics), and keeps those with which the judge"
        + " recovers the label. Returns 1 if a rubric was accepted, else 0.")
public record ContrastiveRubrics(
        @Doc("Reward of type judge, with compares and criteria, that writes and applies the rubrics.")
        Reward judge,

        @Default("3") @Doc("Maximum rubrics per pair, >= 1, at the judge's sampling.temperature.")
        int attempts,

        @Default("''")
        @Doc("Template that requests a rubric, with the placeholders {prompt}, {chosen}, {rejected} and {question};"
                + " empty for the built-in one.")
        String prompt)
        implements JudgeWrapper {
    private static final int COPIED_WORDS = 8;
    private static final Pattern WORD = Pattern.compile("[\\p{L}\\p{N}]+");
    private static final String TEMPLATE = """
        Problem:
        {prompt}

        Better reply:
        {chosen}

        Worse reply:
        {rejected}

        Replies to this problem will be judged by this question: {question}
        Write a rubric that tells better replies from worse ones, one point a line. Begin a point with \
        "Hard rule:" if the problem states it explicitly, or with "Principle:" if it is an implicit quality that \
        makes the better reply better. The rubric must apply to any reply, so do not quote or mention these two.\
        """;

    public ContrastiveRubrics {
        JudgeReward writer = JudgeReward.of(judge);
        Check.that(writer.compares(), "judge.compares", false, "must be true: rubrics are tested on pairs");
        Check.that(writer.criteria(), "judge.criteria", false, "must be true: the judge applies the rubrics");
        Check.that(attempts >= 1, "attempts", attempts, "must be >= 1");
        Check.that(
                attempts == 1 || writer.sampling().temperature() > 0,
                "attempts",
                attempts,
                "must be 1 when judge.sampling.temperature is 0: all rubrics would be the same");
        if (!prompt.isEmpty()) {
            PromptTemplate.check(prompt, "prompt", RowTask.CHOSEN, RowTask.REJECTED);
        }
    }

    /**
     * The outcome of one rubric.
     *
     * @param critiques empty unless it was accepted
     * @param failure why the judge's responses could not be read; empty if they could
     */
    private record Attempt(String rubric, List<Critique> critiques, String failure) {}

    @Override
    public Optional<Activity> watchedActivity() {
        return Optional.of(Critique.KEPT);
    }

    @Override
    public Scores score(Group group, StepContext context) {
        TextGenerator generator = JudgeReward.of(judge).generator(group.problem());
        List<String> failures = new ArrayList<>();
        for (int i = 0; i < attempts; i++) {
            Attempt attempt = attempt(generator, group, context.seed().at(i));
            if (!attempt.critiques().isEmpty()) {
                return Critique.ofGroup(group, 1, generator.redacted(attempt.rubric()), attempt.critiques(), generator);
            }
            failures.add(attempt.failure());
        }
        return failures.contains("")
                ? Critique.ofGroup(group, 0, "", List.of(), generator)
                : JudgeReward.failed(group.size(), generator.redacted(failures.get(0)));
    }

    private Attempt attempt(TextGenerator generator, Group group, Seed seed) {
        JudgeReward writer = JudgeReward.of(judge);
        Problem problem = group.problem();
        Preference pair = LabelledQuestion.preference(group);
        String request = new PromptTemplate(prompt.isEmpty() ? TEMPLATE : prompt)
                .filled(Map.of(
                        "prompt",
                        Transcript.of(problem),
                        "question",
                        writer.question(),
                        RowTask.CHOSEN,
                        pair.chosen(),
                        RowTask.REJECTED,
                        pair.rejected()));
        GenerationResponse response = generator.response(request, seed.at("rubric"), writer.settings(attempts));
        String rubric = response.finalText();
        if (!response.flaw().isEmpty() || rubric.isEmpty() || copies(rubric, problem, pair)) {
            return new Attempt(rubric, List.of(), response.flaw());
        }
        return tested(generator, group, rubric, seed);
    }

    private Attempt tested(TextGenerator generator, Group group, String rubric, Seed seed) {
        JudgeReward writer = JudgeReward.of(judge);
        List<Critique> critiques =
                new ArrayList<>(List.of(Critique.selected(writer.text().forCriteria(group.problem()), rubric)));
        for (LabelledQuestion question : LabelledQuestion.bothOrders(writer, group, rubric)) {
            GenerationResponse response =
                    generator.response(question.prompt(), seed.at(critiques.size()), writer.settings(1));
            Optional<Boolean> isCorrect = question.isAnsweredBy(response);
            if (!isCorrect.orElse(false)) {
                return new Attempt(
                        rubric, List.of(), isCorrect.isEmpty() ? question.line().findError(response) : "");
            }
            critiques.add(Critique.selected(generator.redacted(question.prompt()), response.text()));
        }
        return new Attempt(rubric, critiques, "");
    }

    private static boolean copies(String rubric, Problem problem, Preference pair) {
        Set<List<String>> chosen = phrases(pair.chosen());
        Set<List<String>> rejected = phrases(pair.rejected());
        Set<List<String>> own = phrases(rubric);
        own.removeAll(phrases(Transcript.of(problem)));
        return own.stream().anyMatch(phrase -> chosen.contains(phrase) != rejected.contains(phrase));
    }

    private static Set<List<String>> phrases(String text) {
        List<String> words = WORD.matcher(text.toLowerCase(Locale.ROOT))
                .results()
                .map(MatchResult::group)
                .toList();
        return IntStream.rangeClosed(COPIED_WORDS, words.size())
                .mapToObj(end -> words.subList(end - COPIED_WORDS, end))
                .collect(Collectors.toCollection(HashSet::new));
    }
}
