package org.waggle.search.training;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Group;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Scores;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.Resource;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.learn.gradient.CompletionEncoder;
import org.waggle.executor.learn.gradient.SequenceValues;
import org.waggle.executor.learn.objective.Logistic;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.rollout.inference.JudgeModel;
import org.waggle.executor.rollout.inference.ModelJudge;
import org.waggle.executor.rollout.inference.Prompting;

/**
 * Scores a completion with a value model's output at its last token. Unlike for a reward model, no EOS token is
 * appended to an unfinished completion. The common prefix of a call's completions is computed once, so k candidates for
 * the next token cost one prefix and about k tokens.
 */
@Doc("The final reward that a value model expects of an unfinished completion, scaled to [0, 1]. The method vas"
        + " trains one.")
public record ValueReward(
        @Resource(Resource.Kind.MODEL)
        @Doc("Value model: a model trained by an earlier phase, a finished run, or its folder.")
        String model,

        @Default("float32") @Doc("Precision of the weights.")
        Precision precision,

        @Default("1") @Doc("Number of CPU threads per call.")
        int threads,

        @Default("auto")
        @Doc(
                "Quantization of the linear layers: nf4, fp4, none, or auto (as the model is declared, stored or trained).")
        Quantization quantization)
        implements ModelJudge {
    public ValueReward {
        Check.that(!model.isBlank(), "model", "''", "must name a model or a run folder");
        Check.that(threads >= 1, "threads", threads, "must be >= 1");
    }

    @Override
    public Scores score(Group group, StepContext context) {
        return localModel().orElseThrow().use(open -> score(open, group));
    }

    private Scores score(OpenPolicy open, Group group) {
        CompletionEncoder encoder = new CompletionEncoder(open.prompts());
        TrainingSequence empty = encoder.completion(group.problem(), "");
        int[] ending = empty.tokens();
        List<int[]> texts = group.completions().stream()
                .map(each -> tokens(
                        encoder.completion(group.problem(), each.text()),
                        each.stop() == StopReason.LENGTH ? ending : new int[0]))
                .toList();
        int[] shared = Arrays.copyOf(
                texts.get(0),
                Math.max(
                        1,
                        texts.stream()
                                .mapToInt(text -> sharedLength(texts.get(0), text))
                                .min()
                                .orElseThrow()));
        List<TrainingSequence> sequences = texts.stream()
                .map(text -> after(shared, text).with(empty.attachments()))
                .toList();
        JudgeModel.requireFits(sequences, "value model " + model, open.spec().text());
        float[][][] values = new SequenceValues(JudgeModel.MICRO_BATCH_TOKENS).of(open, sequences);
        return Scores.of(Stream.of(values)
                .mapToDouble(each -> Logistic.sigmoid(each[0][each[0].length - 1]))
                .toArray());
    }

    /**
     * Returns the prompt and completion tokens, without any suffix shared with {@code ending}. At least two tokens are
     * kept.
     */
    private static int[] tokens(TrainingSequence reply, int[] ending) {
        int[] all = IntStream.concat(IntStream.of(reply.promptTokens()), IntStream.of(reply.tokens()))
                .toArray();
        int cut = 0;
        while (cut < ending.length
                && cut + 2 < all.length
                && all[all.length - 1 - cut] == ending[ending.length - 1 - cut]) {
            cut++;
        }
        return Arrays.copyOf(all, all.length - cut);
    }

    /** Returns the length of the common prefix, capped so that {@code text} keeps at least one token of its own. */
    private static int sharedLength(int[] first, int[] text) {
        int mismatch = Arrays.mismatch(first, text);
        return Math.min(mismatch < 0 ? text.length : mismatch, text.length - 1);
    }

    private static TrainingSequence after(int[] shared, int[] text) {
        int length = text.length - shared.length;
        boolean[] trained = new boolean[length];
        Arrays.fill(trained, true);
        int[] prompt = text[0] == shared[0] ? shared : Arrays.copyOf(text, shared.length);
        return new TrainingSequence(
                prompt,
                Arrays.copyOfRange(text, shared.length, text.length),
                new float[length],
                new float[length],
                trained);
    }

    @Override
    public Optional<JudgeModel> localModel() {
        return Optional.of(new JudgeModel(
                model, JudgeModel.Answer.VALUES, Prompting.AUTO, Map.of(), precision, quantization, threads));
    }

    @Override
    public void validate(ModelSpec spec) {
        if (spec.isEncoder() || spec.text().values() != 1) {
            throw RunException.input(
                    "Cannot use %s as a value model: it must be a decoder with one output (train one with the method"
                            + " vas, or set type: model)",
                    model);
        }
    }

    @Override
    public Set<String> neededColumns(Set<String> columns) {
        return Set.of();
    }
}
