package org.waggle.executor.score.reward.model;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Remark;
import org.waggle.common.data.Scores;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.config.ClassifierConfig;
import org.waggle.executor.learn.gradient.CompletionEncoder;
import org.waggle.executor.learn.gradient.ReasoningSteps;
import org.waggle.executor.learn.gradient.SequenceValues;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Instruction;
import org.waggle.executor.prompt.Pooling;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.task.Rephrased;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.score.reward.MemberScores;
import org.waggle.executor.score.reward.model.ModelReward.Embedded;
import org.waggle.executor.score.reward.model.ModelReward.OfSteps;
import org.waggle.executor.score.reward.model.ModelReward.Output;

/** Scores the completions of a problem with an open reward model. */
final class RewardScorer {
    private final ModelReward reward;
    private final OpenPolicy model;
    private final ScoreHead head;
    private final String separator;
    private final Pooling pooling;
    private final Prompts prompts;

    RewardScorer(ModelReward reward, OpenPolicy model) {
        reward.validate(model.spec());
        this.reward = reward;
        this.model = model;
        this.head = ScoreHead.of(reward, model.spec());
        ClassifierConfig config = ClassifierConfig.of(model.spec().files()).withInput(reward.input());
        this.separator = reward.separatorOf(model.spec());
        this.pooling = new Pooling(config.padding());
        this.prompts = model.spec().isEncoder()
                ? model.prompts()
                        .encoded(TokenizerCache.encoderFormat(
                                model.spec(), reward.truncate() ? config.truncating() : config))
                : model.prompts();
    }

    /** Scores a problem's completions. They are passed as text, because the policy may use another tokenizer. */
    Scores score(Problem problem, List<String> completions) {
        List<TrainingSequence> sequences = sequences(problem, completions);
        float[][][] values = new SequenceValues(JudgeModel.MICRO_BATCH_TOKENS).of(model, sequences);
        double[] scores = new double[values.length];
        double[][] stepScores = new double[values.length][0];
        List<Remark> remarks = new ArrayList<>();
        for (int i = 0; i < scores.length; i++) {
            List<double[]> logits = logits(values[i], ends(sequences.get(i).tokens(), completions.get(i)));
            double[] steps = logits.stream()
                    .mapToDouble(step -> head.score(step, reward.output()))
                    .toArray();
            scores[i] = hasSteps() ? aggregated(steps, logits) : steps[0];
            stepScores[i] = hasSteps() ? steps : stepScores[i];
            remarks.add(perHead(logits));
        }
        return new Scores(scores, stepScores, remarks);
    }

    private boolean hasSteps() {
        return !separator.isEmpty();
    }

    /**
     * Returns each completion's score and final hidden state. The model must be a decoder that scores whole
     * completions.
     */
    List<Embedded> embed(Problem problem, List<String> completions) {
        List<TrainingSequence> sequences = sequences(problem, completions);
        float[][][] values = new SequenceValues(JudgeModel.MICRO_BATCH_TOKENS).withHiddenStates(model, sequences);
        int labels = model.spec().text().values();
        return IntStream.range(0, values.length)
                .mapToObj(i -> logits(
                                values[i],
                                new int[] {pooling.length(sequences.get(i).tokens())})
                        .get(0))
                .map(row -> new Embedded(
                        head.logOdds(Arrays.copyOf(row, labels)), Arrays.copyOfRange(row, labels, row.length)))
                .toList();
    }

    private List<TrainingSequence> sequences(Problem problem, List<String> completions) {
        CompletionEncoder encoder = new CompletionEncoder(prompts);
        Problem asked = instructed(problem);
        List<TrainingSequence> sequences = completions.stream()
                .map(text -> encoder.completion(asked, text))
                .toList();
        JudgeModel.requireFits(
                sequences, "reward model " + reward.model(), model.spec().text());
        return sequences;
    }

    /** A model without a system message of its own gets the policy's, before the question if it can read none. */
    private Problem instructed(Problem problem) {
        return Instruction.notedIn(problem)
                .filter(any -> !prompts.hasSystemMessage())
                .map(instruction -> instruction
                        .asSystemMessage(problem, prompts)
                        .orElseGet(() -> Rephrased.of(problem, instruction.text() + "\n\n" + problem.prompt())))
                .orElse(problem);
    }

    /** Returns the number of tokens up to each scored position, [steps]. */
    private int[] ends(int[] tokens, String text) {
        int end = pooling.length(tokens);
        return hasSteps()
                ? new ReasoningSteps(separator).ends(model.tokenizer(), Arrays.copyOf(tokens, end), text)
                : new int[] {end};
    }

    /**
     * Returns the logits at the scored positions, [steps][labels], from the logits at all positions, [labels][tokens +
     * 1].
     */
    private static List<double[]> logits(float[][] values, int[] ends) {
        return IntStream.of(ends)
                .mapToObj(end ->
                        Stream.of(values).mapToDouble(label -> label[end]).toArray())
                .toList();
    }

    private double aggregated(double[] steps, List<double[]> logits) {
        OfSteps rule = reward.ofSteps();
        double[] logOdds = logits.stream().mapToDouble(head::logOdds).toArray();
        return switch (rule) {
            case LEAST, MOST, MEAN, LAST -> rule.of(steps);
            case SHARE, MEAN_ODDS -> rule.of(logOdds);
            case GEOMETRIC_MEAN ->
                reward.output() == Output.LOG_PROBABILITY ? Math.log(rule.of(logOdds)) : rule.of(logOdds);
            case PRODUCT ->
                reward.output() == Output.LOG_PROBABILITY
                        ? DoubleStream.of(logOdds).map(ScoreHead::logSigmoid).sum()
                        : rule.of(logOdds);
        };
    }

    /** Lists the logit of each head of an ensemble as JSON, for queries on the rollouts table. */
    private Remark perHead(List<double[]> logits) {
        int count = logits.get(0).length;
        if (count == 1 || head.label().isPresent()) {
            return Remark.NONE;
        }
        double[] each = IntStream.range(0, count)
                .mapToObj(index ->
                        logits.stream().mapToDouble(step -> step[index]).toArray())
                .mapToDouble(steps -> hasSteps() ? reward.ofSteps().of(steps) : steps[0])
                .toArray();
        return MemberScores.remark(each);
    }
}
