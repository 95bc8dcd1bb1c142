package org.waggle.executor.score.reward.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.DoubleStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Scores;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.common.recipe.NameOrIndex;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.learn.objective.Logistic;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.prompt.task.PromptTemplate;
import org.waggle.executor.prompt.task.Rephrased;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.ModelJudge;
import org.waggle.executor.rollout.inference.Prompting;

/**
 * Scores a completion with a sequence classifier: a decoder at the last non-padding token of the rendered conversation,
 * an encoder at the first token of its {@link EncoderInput}.
 *
 * <p>Batches are cut group by group, so a score doesn't depend on other groups.
 */
@Doc("Scores completions with a reward model, trained by Waggle or a published sequence classifier.")
public record ModelReward(
        @Resource(Resource.Kind.MODEL)
        @Doc("Reward model: a model trained by an earlier phase, a finished run, or the folder or Hugging Face Hub"
                + " id of a sequence classifier.")
        String model,

        @Default("auto")
        @Doc("Prompt format: chat, plain, or auto (as in its training run, else chat if it has a chat template).")
        Prompting prompts,

        @Default("\"{prompt}\"")
        @Doc("Template of the text before the completion, with {prompt} and, for reference-based reward models,"
                + " {answer}.")
        String prompt,

        @Default("float32") @Doc("Precision of the weights.")
        Precision precision,

        @Default("1") @Doc("Number of CPU threads per call.")
        int threads,

        @Default("\"\"")
        @Doc("Classifier label to reward, by name or index. Required if there are several.")
        @NameOrIndex
        String label,

        @Default("logit")
        @Doc("Score type: logit, probability (a softmax over exclusive labels, else a sigmoid) or log-probability.")
        Output output,

        @Default("auto")
        @Doc("Ensemble aggregation: mean, least (minimum), deviation (disagreement) or first. auto is mean for an"
                + " ensemble trained by Waggle.")
        Heads heads,

        @Default("auto")
        @Doc("Step separator for a process reward model, such as a newline; empty for an outcome reward model; or"
                + " auto (that of its training on step labels, else empty).")
        String separator,

        @Default("least")
        @Doc("Aggregation of step scores: least (minimum), most (maximum), mean, last, share (fraction above 0),"
                + " product or geometric-mean (of probabilities), or mean-odds.")
        OfSteps ofSteps,

        @Default("auto")
        @Doc(
                "Input of an encoder: pair (the tokenizer's text pair), joined (prompt and completion as one text), completion, or auto (as it was trained, else pair).")
        EncoderInput input,

        @Default("false")
        @Doc(
                "Whether an encoder truncates an input that exceeds its context length, the longer text first, instead of failing. One trained with truncate always does.")
        boolean truncate,

        @Default("auto")
        @Doc(
                "Quantization of the linear layers: nf4, fp4, none, or auto (as the model is declared, stored or trained).")
        Quantization quantization)
        implements ModelJudge {
    private static final String AS_TRAINED = "auto";

    /** The scale of the score. */
    public enum Output {
        /** The raw output of the head. */
        LOGIT,
        /** The label's probability, in [0, 1]. */
        PROBABILITY,
        /** The natural logarithm of the label's probability. */
        LOG_PROBABILITY
    }

    /** How the scores of several heads are aggregated. */
    public enum Heads {
        /**
         * Averages the heads if they form an ensemble, and rejects a classifier whose outputs are several class labels.
         */
        AUTO,
        /** The mean of the heads' scores. */
        MEAN,
        /** The minimum, so a completion must score well with every head. */
        LEAST,
        /** The standard deviation of the heads' scores. */
        DEVIATION,
        /** The first head's score. */
        FIRST;

        double of(double[] values) {
            return switch (this) {
                case AUTO, MEAN -> Moments.of(values).mean();
                case LEAST -> DoubleStream.of(values).min().orElseThrow();
                case DEVIATION -> Moments.of(values).deviation();
                case FIRST -> values[0];
            };
        }
    }

    /** How a process reward model's step scores are aggregated. */
    public enum OfSteps {
        /** The lowest step score. */
        LEAST,
        /** The mean of the steps' scores. */
        MEAN,
        /** The last step's score, which is conditioned on all steps. */
        LAST,
        /** The fraction of steps that score above 0, and so are more likely correct than not. */
        SHARE,
        /**
         * The product of the sigmoids of the step scores: the probability that all steps are correct, if they are
         * independent.
         */
        PRODUCT,
        /** The highest step score. */
        MOST,
        /**
         * The geometric mean of the sigmoids of the step scores. Unlike their product, it does not favour completions
         * with few steps.
         */
        GEOMETRIC_MEAN,
        /** The mean of each step's odds of being correct, exp(step score). */
        MEAN_ODDS;

        double of(double[] values) {
            return switch (this) {
                case LEAST -> DoubleStream.of(values).min().orElseThrow();
                case MEAN -> Moments.of(values).mean();
                case LAST -> values[values.length - 1];
                case SHARE ->
                    (double) DoubleStream.of(values).filter(value -> value > 0).count() / values.length;
                case PRODUCT -> DoubleStream.of(values).map(Logistic::sigmoid).reduce(1, (all, one) -> all * one);
                case MOST -> DoubleStream.of(values).max().orElseThrow();
                case GEOMETRIC_MEAN ->
                    Math.exp(DoubleStream.of(values)
                            .map(ScoreHead::logSigmoid)
                            .average()
                            .orElseThrow());
                case MEAN_ODDS ->
                    DoubleStream.of(values).map(Math::exp).average().orElseThrow();
            };
        }
    }

    public ModelReward {
        Check.that(!model.isBlank(), "model", "''", "must name a model or a run folder");
        PromptTemplate.check(prompt, "prompt");
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
        Check.that(label.isEmpty() || heads == Heads.AUTO, "label", label, "must not be set together with heads");
    }

    @Override
    public void validate(ModelSpec spec) {
        ScoreHead.of(this, spec);
        if (spec.isEncoder() && !separatorOf(spec).isEmpty()) {
            throw RunException.input(
                    "Invalid separator: reward model %s is an encoder, which scores only whole texts (remove the key, or use a decoder as a process reward model)",
                    model);
        }
        if (!spec.isEncoder() && (truncate || input != EncoderInput.AUTO)) {
            throw RunException.input(
                    "Invalid %s: reward model %s is a decoder (remove the key: it applies only to encoders, such as BERT)",
                    truncate ? "truncate" : "input", model);
        }
    }

    /** Returns the text between the steps that are scored with this model; empty if it scores whole completions. */
    public String separatorOf(ModelSpec spec) {
        return separator.equals(AS_TRAINED) ? ClassifierConfig.of(spec.files()).separator() : separator;
    }

    @Override
    public boolean truncates(ModelSpec spec) {
        return truncate || ClassifierConfig.of(spec.files()).truncates();
    }

    @Override
    public Optional<JudgeModel> localModel() {
        return Optional.of(opened());
    }

    private JudgeModel opened() {
        return new JudgeModel(model, JudgeModel.Answer.VALUES, prompts, Map.of(), precision, quantization, threads);
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return comparesWithAnswer() ? Set.of("answer") : Set.of();
    }

    private boolean comparesWithAnswer() {
        return prompt.contains("{answer}");
    }

    /** Applies the prompt template to the last user message. */
    private Problem templated(Problem problem) {
        if (prompt.equals("{prompt}")) {
            return problem;
        }
        String answer = comparesWithAnswer() ? problem.answerFor("model") : "";
        String text = new PromptTemplate(prompt).filled(Map.of("prompt", problem.prompt(), "answer", answer));
        return Rephrased.of(problem, text);
    }

    @Override
    public boolean judgesAlone() {
        return true;
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return opened().use(open -> new RewardScorer(this, open).score(templated(group.problem()), texts(group)));
    }

    /** Scores a completion with a model that is already open, as this reward does by default. */
    public static double logit(OpenPolicy model, Problem problem, String completion) {
        ModelReward defaults = new ModelReward(
                model.spec().name(),
                Prompting.AUTO,
                "{prompt}",
                Precision.FLOAT32,
                1,
                "",
                Output.LOGIT,
                Heads.AUTO,
                AS_TRAINED,
                OfSteps.LEAST,
                EncoderInput.AUTO,
                false,
                Quantization.AUTO);
        return new RewardScorer(defaults, model)
                .score(problem, List.of(completion))
                .values()[0];
    }

    /** A completion's score as log-odds, and the final hidden state that it was read from, [hidden]. */
    public record Embedded(double score, double[] hidden) {}

    /**
     * Returns each completion's score and final hidden state. The reward model must be a decoder that scores whole
     * completions, with no step separator set.
     */
    public List<Embedded> embed(Group group) {
        return opened().use(open -> new RewardScorer(this, open).embed(templated(group.problem()), texts(group)));
    }

    private static List<String> texts(Group group) {
        return group.completions().stream().map(Completion::text).toList();
    }
}
