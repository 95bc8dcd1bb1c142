package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.spark.SparkConf;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.cli.option.GpuOption;
import org.waggle.driver.cli.option.ModelOptions;
import org.waggle.driver.cli.option.PrecisionOption;
import org.waggle.driver.cli.option.Storages;
import org.waggle.driver.run.evaluation.JsonLine;
import org.waggle.driver.run.memory.inference.InferencePlan;
import org.waggle.driver.run.memory.inference.MemoryAdvice;
import org.waggle.driver.run.memory.inference.SharedGpu;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.rollout.inference.InferenceGenerator;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.text.tokenizer.TokenizerFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code waggle logprobs}: computes per-token log-probabilities and entropies. */
@Command(
        name = "logprobs",
        description = {
            "Computes per-token log-probabilities and entropies, without Spark.",
            "Reads JSON lines with text or ids from standard input. Prints {\"ids\",",
            "\"logp\", \"entropy\"} for each: logp[i] is the log-probability of ids[i+1]",
            "given ids[0] to ids[i], and entropy[i] is the entropy of that distribution,",
            "both in nats."
        },
        footer = {
            "",
            "The tokenizer adds its special tokens to a text unless",
            "add_special_tokens is false. That field is ignored with ids.",
            "",
            "Example:",
            "  echo '{\"text\": \"The capital of France\"}' | waggle logprobs --model DIR"
        })
public final class LogprobsCommand implements Callable<Integer> {
    private static final String IDS = "ids";

    @Mixin
    private RequiredModelOption named = new RequiredModelOption();

    @Mixin
    private ModelOptions choice = new ModelOptions();

    @Mixin
    private PrecisionOption precision = new PrecisionOption();

    @Mixin
    private GpuOption gpu = new GpuOption();

    @Override
    public Integer call() {
        InferenceModel saved = precision.applyTo(choice.readForIds(Storages.open(), named.source()));
        return InferencePlan.of(saved, SharedGpu.ofCommand(gpu.ofThisProcess(), new SparkConf()))
                .run(MemoryAdvice.SCORING_COMMAND, () -> scoreLines(saved));
    }

    private int scoreLines(InferenceModel saved) {
        try (InferenceGenerator model = InferenceGenerator.open(saved, gpu.ofThisProcess(), ModelOptions::printHint)) {
            JsonLine.each(System.in, line -> System.out.println(scored(model.policy(), line)));
        }
        return 0;
    }

    private ObjectNode scored(OpenPolicy model, JsonLine line) {
        int[] ids =
                line.fields().hasNonNull(IDS) ? ids(line, model.spec().text().vocabulary()) : tokens(model, line);
        int max = model.spec().text().maxPositions();
        if (ids.length < 1 || ids.length > max) {
            throw RunException.input(
                    "Invalid line %d: %d tokens (must be 1 to %d, the model's context length)",
                    line.number(), ids.length, max);
        }
        // Append a dummy token to get the entropy after the last real token.
        int[] followed = Arrays.copyOf(ids, ids.length + 1);
        TokenScores scores = model.policy().score(TokenBatch.of(List.of(followed), new int[] {1}), 1);
        if (!scores.areFinite()) {
            throw new RunException(
                    FailureKind.NUMERIC,
                    "Cannot score line %d: a log-probability is not finite (the model's weights are NaN, infinite or too large)"
                            .formatted(line.number()));
        }
        ObjectNode shown = JsonNodeFactory.instance.objectNode();
        Arrays.stream(ids).forEach(shown.putArray(IDS)::add);
        add(shown.putArray("logp"), scores.logp(), ids.length - 1);
        add(shown.putArray("entropy"), scores.entropy(), ids.length);
        return shown;
    }

    private int[] tokens(OpenPolicy model, JsonLine line) {
        TokenizerFiles.requireConfig(model.spec().files(), named.source());
        return line.tokens(model.tokenizer());
    }

    private static int[] ids(JsonLine line, int vocabulary) {
        JsonNode given = line.fields().get(IDS);
        if (!given.isArray()) {
            throw RunException.input("Invalid ids: %s (must be a list of token ids), line %d", given, line.number());
        }
        int[] ids = new int[given.size()];
        for (int i = 0; i < ids.length; i++) {
            JsonNode id = given.get(i);
            if (!id.isInt() || id.intValue() < 0 || id.intValue() >= vocabulary) {
                throw RunException.input(
                        "Invalid ids[%d]: %s (must be in [0, %d)), line %d", i, id, vocabulary, line.number());
            }
            ids[i] = id.intValue();
        }
        return ids;
    }

    private static void add(ArrayNode array, float[] values, int count) {
        for (int i = 0; i < count; i++) {
            array.add(values[i]);
        }
    }
}
