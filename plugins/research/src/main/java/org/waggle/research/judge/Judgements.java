package org.waggle.research.judge;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.LabelledReply;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.Task;
import org.waggle.executor.learn.gradient.ReasoningSteps;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.score.reward.judge.JudgeReward;

/**
 * Turns labelled completions into training problems for an LLM judge, or for a policy that also judges. The prompt is
 * that of the reward {@code judge}, and the ground truth is just the verdict.
 *
 * <p>With {@code beginnings}, some examples are truncated to their opening and labelled incorrect, because judges
 * otherwise accept completions without content. That mislabels a completion that opens with its answer, so it is not
 * the default. Paper: One Token to Fool LLM-as-a-Judge (arXiv:2507.08794), whose Master-RM trains on 20,000 such
 * openings and 160,000 full completions.
 *
 * <p>If the judge writes rubrics, half of the problems request the rubric in the column {@code criteria}, and the rest
 * show it with the completions. Paper: OpenRubrics (arXiv:2510.07743), which trains a separate model for each.
 */
@Doc("Training data for an LLM judge: turns labelled completions into judge prompts with the correct verdict"
        + " as ground truth.")
public record Judgements(
        @Doc("Reward of type judge that defines the prompt and verdict format.")
        Reward judge,

        @Doc("Source task with labelled completions, or with preference pairs if the judge sets compares.")
        Task task,

        @Default("0")
        @Doc("Fraction of examples cut after the first sentence and labelled incorrect, in [0, 1]. Not applied to"
                + " step-level judges.")
        double beginnings)
        implements DerivedTask {
    private static final String CRITERIA = "criteria";
    private static final Pattern SENTENCE = Pattern.compile("[.](?=\\s)|。(?!$)|(?=\\n)");

    public Judgements {
        JudgeReward.of(judge);
        Check.that(beginnings >= 0 && beginnings <= 1, "beginnings", beginnings, "must be in [0, 1]");
    }

    private JudgeReward asked() {
        return (JudgeReward) judge;
    }

    @Override
    public DerivedTask over(Task other) {
        return new Judgements(judge, other, beginnings);
    }

    @Override
    public long size(Split split) {
        return task.size(split);
    }

    @Override
    public TrainingSignal signal() {
        return asked().compares() ? TrainingSignal.PREFERENCES : TrainingSignal.LABELS;
    }

    @Override
    public Set<String> columns() {
        return asked().criteria() ? Set.of(CRITERIA) : Set.of();
    }

    @Override
    public boolean hasDemonstrations() {
        return signal().isIn(task);
    }

    @Override
    public Problem problem(Seed seed, Split split, long index) {
        Problem problem = task.problem(seed, split, index);
        Seed own = (split == Split.TRAIN ? seed : new Seed(0).at("held-out"))
                .at("judgement")
                .at(index);
        if (asked().criteria() && own.at(CRITERIA).uniform() < 0.5) {
            return question(problem, asked().text().forCriteria(problem), criteria(problem));
        }
        return asked().compares()
                ? compared(problem, task.preference(problem, own.at("pair")), own)
                : judged(problem, task.labelledReply(problem, own.at("reply")), own);
    }

    /**
     * Builds a training problem for the judge from a labelled completion. It shows the whole completion, only its
     * beginning (labelled incorrect) or, for a step-level judge, a random prefix of its steps.
     */
    private Problem judged(Problem problem, LabelledReply reply, Seed seed) {
        if (asked().separator().isEmpty() && seed.at("beginning").uniform() < beginnings) {
            return asked(problem, List.of(beginning(reply.text())), 0);
        }
        List<String> steps = new ReasoningSteps(asked().separator()).prefixes(reply.text());
        if (steps.size() == reply.labels().length) {
            int step = (int) seed.at("step").below(steps.size());
            return asked(problem, List.of(steps.get(step)), reply.labels()[step]);
        }
        return asked(
                problem,
                List.of(reply.text()),
                DoubleStream.of(reply.labels()).min().orElseThrow());
    }

    private Problem compared(Problem problem, Preference pair, Seed seed) {
        return seed.at("order").uniform() < 0.5
                ? asked(problem, List.of(pair.chosen(), pair.rejected()), 1, 0)
                : asked(problem, List.of(pair.rejected(), pair.chosen()), 0, 1);
    }

    /** Returns a judging problem whose ground truth is the verdict for the given scores. */
    private Problem asked(Problem problem, List<String> replies, double... scores) {
        LabelledQuestion question =
                LabelledQuestion.of(asked(), problem, replies, asked().criteria() ? criteria(problem) : "", scores);
        return question(problem, question.prompt(), question.verdict());
    }

    private Problem question(Problem judged, String prompt, String answer) {
        return asked().withImagesOf(judged, new Problem(judged.id(), prompt, answer, Map.of()));
    }

    private static String criteria(Problem problem) {
        String criteria = problem.extra().getOrDefault(CRITERIA, "");
        if (criteria.isBlank()) {
            throw RunException.input(
                    "Missing value: criteria of problem %s (a judge with criteria: true learns to write"
                            + " them; set their column in task.columns)",
                    problem.id());
        }
        return criteria;
    }

    /** Returns the first sentence, or the first half if there is only one sentence. */
    static String beginning(String reply) {
        String text = reply.strip();
        Matcher end = SENTENCE.matcher(text);
        return end.find()
                ? text.substring(0, end.end())
                : text.substring(0, text.offsetByCodePoints(0, text.codePointCount(0, text.length()) / 2));
    }
}
