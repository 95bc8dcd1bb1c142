package org.waggle.executor.reward.judge;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.Check;
import org.waggle.common.recipe.Later;
import org.waggle.common.spi.Reward;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.gradient.Replies;
import org.waggle.executor.gradient.SequenceValues;
import org.waggle.executor.gradient.Steps;
import org.waggle.executor.task.PromptTemplate;

/**
 * What a reward model says of a reply: its first value where the text ends. Each process opens the model once, when it
 * is first asked.
 *
 * <p>The same text has the same score in whatever company, as batches are cut group by group.
 */
@Doc("What a reward model says of a reply: one that a phase reward-model has trained, or a published classifier.")
public record ModelReward(
        @Doc(
                "Name of a model that an earlier phase trains, a finished run that trained one, or a folder in Hugging Face layout (…ForSequenceClassification).")
        String model,

        @Default("auto")
        @Doc(
                "How it is given a problem: chat by its template, plain, or auto: as its run had it, else chat if it has a template.")
        Prompting prompts,

        @Later
        @Default("\"{prompt}\"")
        @Doc(
                "What stands before a reply: {prompt}, and {answer} for a judge that has learned to compare with a reference.")
        String prompt,

        @Default("float32") @Doc("Type of its weights.") Precision precision,

        @Default("1") @Doc("Threads of a call on the processor.")
        int threads,

        @Default("mean")
        @Doc(
                "What several heads make together: mean, least, or deviation, which is how much they disagree; first takes the first alone, as of a classifier with several labels.")
        Heads heads,

        @Default("\"\"")
        @Doc(
                "What lies between the steps of a reply, such as a line's end, for a judge that was trained on labels of steps; empty for one that judges the whole.")
        String separator,

        @Default("least")
        @Doc(
                "What the values of steps make together: least, mean, last, share of those above 0, or product of the probabilities that they are right.")
        OfSteps ofSteps)
        implements ModelJudge {
    private static final int MICRO_BATCH_TOKENS = 4096;

    /** How the model is given a problem. */
    public enum Prompting {
        /** As its run had it; else by its chat template if it has one. */
        AUTO,
        /** By its chat template. */
        CHAT,
        /** The text of problem and reply as it is. */
        PLAIN
    }

    /** How the values of several heads become one. */
    public enum Heads {
        /** Their mean. */
        MEAN,
        /** The lowest: what is liked by some alone gains nothing. */
        LEAST,
        /** Their standard deviation. */
        DEVIATION,
        /** The first. */
        FIRST;

        double of(double[] values) {
            return switch (this) {
                case MEAN -> Moments.of(values).mean();
                case LEAST -> DoubleStream.of(values).min().orElseThrow();
                case DEVIATION -> Moments.of(values).deviation();
                case FIRST -> values[0];
            };
        }
    }

    /** How the values of several steps become one. */
    public enum OfSteps {
        /** A reply is as good as its worst step. */
        LEAST,
        /** Their mean. */
        MEAN,
        /** The last, which has seen all. */
        LAST,
        /** The share of steps that are rather right than wrong, above 0. */
        SHARE,
        /** The product of σ(value): the probability that all are right, if they are independent. */
        PRODUCT;

        double of(double[] values) {
            return switch (this) {
                case LEAST -> DoubleStream.of(values).min().orElseThrow();
                case MEAN -> Moments.of(values).mean();
                case LAST -> values[values.length - 1];
                case SHARE ->
                    (double) DoubleStream.of(values).filter(value -> value > 0).count() / values.length;
                case PRODUCT ->
                    DoubleStream.of(values)
                            .map(value -> 1 / (1 + Math.exp(-value)))
                            .reduce(1, (all, one) -> all * one);
            };
        }
    }

    /** Checks the keys. */
    public ModelReward {
        Check.that(!model.isBlank(), "model", "''", "must be a run or the folder of a model");
        PromptTemplate.check(prompt, "prompt");
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
    }

    @Override
    public Optional<JudgeModel> asked() {
        return Optional.of(opened());
    }

    private JudgeModel opened() {
        return new JudgeModel(model, JudgeModel.Answer.VALUES, prompts, Map.of(), precision, threads);
    }

    @Override
    public Reward asking(UnaryOperator<String> found) {
        return new ModelReward(found.apply(model), prompts, prompt, precision, threads, heads, separator, ofSteps);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return comparesWithAnswer() ? Set.of("answer") : Set.of();
    }

    private boolean comparesWithAnswer() {
        return prompt.contains("{answer}");
    }

    /** What the judge is asked; of a conversation it is told the question alone, where more than that is said. */
    private Problem asked(Problem problem) {
        if (prompt.equals("{prompt}")) {
            return problem;
        }
        String answer = comparesWithAnswer() ? problem.answerFor("model") : "";
        String text = new PromptTemplate(prompt).filled(Map.of("prompt", problem.prompt(), "answer", answer));
        return new Problem(problem.id(), text, problem.answer(), problem.extra());
    }

    @Override
    public boolean hasTimeLimit() {
        return false;
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return OpenJudges.use(opened(), judge -> {
            Replies replies = new Replies(judge.policy().prompts());
            Problem asked = asked(group.problem());
            List<TrainingSequence> sequences = group.completions().stream()
                    .map(completion -> replies.reply(asked, completion.text()))
                    .toList();
            sequences.forEach(judge::requireFits);
            float[][][] values =
                    new SequenceValues(MICRO_BATCH_TOKENS).of(judge.policy().policy(), sequences);
            double[] scores = new double[values.length];
            double[][] ofEach = new double[values.length][0];
            List<Remark> remarks = new ArrayList<>();
            for (int i = 0; i < scores.length; i++) {
                float[][] said = values[i];
                int[] ends = ends(judge, sequences.get(i));
                double[] steps = IntStream.of(ends)
                        .mapToDouble(end -> heads.of(
                                Stream.of(said).mapToDouble(value -> value[end]).toArray()))
                        .toArray();
                scores[i] = together(steps);
                ofEach[i] = separator.isEmpty() ? ofEach[i] : steps;
                remarks.add(remark(said, ends));
            }
            return new Scores(scores, ofEach, remarks);
        });
    }

    private double together(double[] steps) {
        return separator.isEmpty() ? steps[0] : ofSteps.of(steps);
    }

    /** What each of several heads says of a reply, as a list in JSON: the table of samples has it for queries. */
    private Remark remark(float[][] said, int[] ends) {
        double[] each = Stream.of(said)
                .mapToDouble(head -> together(
                        IntStream.of(ends).mapToDouble(end -> head[end]).toArray()))
                .toArray();
        return each.length == 1 ? Remark.NONE : new Remark(Arrays.toString(each), "");
    }

    /** Tokens of a reply up to where it is judged, [steps]. */
    private int[] ends(OpenJudge judge, TrainingSequence reply) {
        int end = judge.end(reply);
        return separator.isEmpty()
                ? new int[] {end}
                : new Steps(separator).ends(judge.policy().tokenizer(), reply.tokens(), end);
    }
}
