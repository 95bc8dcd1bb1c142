package org.waggle.executor.rollout.vllm;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.OneLine;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.AdapterRecipe.Lora;
import org.waggle.common.recipe.Quantization;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.rollout.sampler.GeneratorLoop;
import org.waggle.executor.rollout.sampler.StopRule;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A policy version loaded on one vLLM server. Every failure is a {@link RunException} that names the server.
 *
 * @param model the model name under which the server offers this version
 */
record Replica(VllmServer server, String model, Publication publication, ProbeCheck check) implements Serializable {
    /**
     * Maximum number of stop strings that vLLM accepts. Further stop strings are applied here, by truncating each
     * response at the first match.
     */
    private static final int MAX_STOP_STRINGS = 4;

    private static String howToQuantize(Quantization format) {
        if (format == Quantization.MXFP4) {
            return "serve the recipe's model as it is stored";
        }
        // On loading, vLLM quantizes only to NF4.
        return "install vllm-bnb-plugin on the server, and serve %s with --quantization bitsandbytes"
                .formatted(
                        format == Quantization.NF4
                                ? "the recipe's model"
                                : "a folder that bitsandbytes saved in " + format);
    }

    /**
     * Compares the server's log-probabilities with the trainer's, and returns this replica with the result recorded.
     */
    Replica verified(ModelSpec spec) {
        VersionProbe probe = publication.probe();
        JsonNode choice = score(probe, 0);
        float[] served = promptLogp(probe, choice);
        check.mismatch(probe, served).ifPresent(why -> {
            throw server.failure(
                    "it does not serve policy version %d: %s (%s)".formatted(publication.version(), why, advice(spec)));
        });
        // A forced token has probability 1 after processing. The model itself may be certain of one token, but not of
        // two.
        if (publication.needsProcessedLogprobs() && !(isCertain(choice) && isCertain(score(probe, 1)))) {
            throw server.failure(
                    "its log-probabilities ignore the temperature and filters (start it with --logprobs-mode processed_logprobs)");
        }
        return new Replica(server, model, publication, check.after(probe, served));
    }

    /** Fails if the server's base model is not quantized as the trainer's is. */
    void requireQuantized(QuantizationProbe probe, String base, Quantization format) {
        JsonNode choice = new Replica(server, base, publication, check).score(probe.quantized(), 0);
        if (probe.isOriginal(promptLogp(probe.quantized(), choice))) {
            throw server.failure("it serves the unquantized model, but the trainer's base is in %s (%s)"
                    .formatted(format, howToQuantize(format)));
        }
    }

    /** Requests the log-probabilities of the probe's tokens, and of one forced token after them. */
    private JsonNode score(VersionProbe probe, int forced) {
        Map<String, Object> request = request(probe.tokens(), new SamplingSettings(1, 0, 1, 0, 1), new Seed(0));
        request.put("prompt_logprobs", 0);
        request.put("allowed_token_ids", List.of(forced));
        return server.complete(request);
    }

    private float[] promptLogp(VersionProbe probe, JsonNode choice) {
        return logp(
                probe.logp().length,
                i -> choice.path("prompt_logprobs")
                        .path(i + 1)
                        .path(String.valueOf(probe.tokens()[i + 1]))
                        .path("logprob"));
    }

    private boolean isCertain(JsonNode choice) {
        return Math.abs(sampledLogp(choice, 1)[0]) < 1e-5;
    }

    private static String advice(ModelSpec spec) {
        String cause = spec.text().tiedEmbeddings()
                ? "with tied embeddings vLLM can keep its old LM head after a reload: train a LoRA adapter instead"
                : "it must serve the recipe's model, to this run only";
        String base = spec.quantization() == Quantization.NONE
                ? "it must serve the adapter's unmodified base model, without quantization"
                : "it must serve the same %s base: %s"
                        .formatted(spec.quantization(), howToQuantize(spec.quantization()));
        return (spec.adapter() instanceof Lora ? base : cause)
                + "; if it only computes in a lower precision, raise rollouts.probe-tolerance";
    }

    /**
     * Samples one turn. The server reports only log-probabilities after temperature and filters, so these also stand in
     * for the unfiltered values. Entropies are NaN.
     */
    Completion sample(GeneratorLoop.Turn turn, ModelSpec spec, Tokenizer tokenizer, Map<Integer, Integer> bias) {
        SamplingSettings settings = turn.settings();
        Map<String, Object> request = request(turn.context(), settings, turn.seed());
        request.put("stop_token_ids", tokenizer.ends());
        if (!bias.isEmpty()) {
            request.put("logit_bias", bias);
        }
        JsonNode choice = server.complete(request);
        int[] tokens = tokens(choice, spec.text().vocabulary());
        StopRule stop = new StopRule(settings, tokenizer::ends, tokenizer::decode);
        int length = IntStream.rangeClosed(1, tokens.length)
                .filter(count -> stop.endsAfter(tokens, count))
                .findFirst()
                .orElseThrow(() -> endedEarly(
                        turn, tokens.length, choice.path("finish_reason").asText()));
        float[] logp = sampledLogp(choice, length);
        float[] entropy = new float[length];
        Arrays.fill(entropy, Float.NaN);
        return stop.completion(
                Arrays.copyOf(tokens, length),
                TokenTrace.sampled(settings.temperature() == 0 ? new float[length] : logp, logp, entropy));
    }

    /**
     * Returns the error for a completion that ended before any stop condition. vLLM silently lowers max_tokens to fit
     * its context length.
     */
    private RunException endedEarly(GeneratorLoop.Turn turn, int length, String reason) {
        int maxTokens = turn.settings().maxTokens();
        return server.failure("it ended a completion after %d of %d tokens (%s)"
                .formatted(
                        length,
                        maxTokens,
                        reason.equals("length")
                                ? "start it with --generation-config vllm and a --max-model-len of at least "
                                        + (turn.context().length + maxTokens)
                                : "finish_reason " + OneLine.of(reason)));
    }

    /**
     * Builds a completions request. It sets every parameter for which the server would take a default from its options
     * or generation_config.json.
     */
    private Map<String, Object> request(int[] context, SamplingSettings settings, Seed seed) {
        Map<String, Object> request = new TreeMap<>();
        request.put("model", model);
        request.put("prompt", context);
        request.put("temperature", settings.temperature());
        request.put("top_k", settings.topK());
        request.put("top_p", settings.topP());
        request.put("min_p", settings.minP());
        request.put("repetition_penalty", 1);
        request.put("presence_penalty", 0);
        request.put("frequency_penalty", 0);
        request.put("watermarking", false);
        request.put("skip_special_tokens", true);
        request.put("min_tokens", settings.minTokens());
        request.put("max_tokens", settings.maxTokens());
        request.put("stop", settings.stop().stream().limit(MAX_STOP_STRINGS).toList());
        request.put("ignore_eos", true);
        request.put("seed", seed.bits() >>> 1);
        request.put("logprobs", 0);
        request.put("return_token_ids", true);
        // Reloading weights leaves the old version's entries in the prefix cache.
        request.put("cache_salt", publication.name());
        return request;
    }

    private int[] tokens(JsonNode choice, int vocabulary) {
        JsonNode ids = choice.path("token_ids");
        int[] tokens = IntStream.range(0, ids.size())
                .map(i -> ids.path(i).isInt() ? ids.path(i).intValue() : -1)
                .toArray();
        if (!ids.isArray() || IntStream.of(tokens).anyMatch(token -> token < 0 || token >= vocabulary)) {
            throw server.failure("its response has no valid token_ids (it must support return_token_ids)");
        }
        return tokens;
    }

    private float[] sampledLogp(JsonNode choice, int length) {
        return logp(length, choice.path("logprobs").path("token_logprobs")::path);
    }

    private float[] logp(int length, IntFunction<JsonNode> at) {
        float[] logp = new float[length];
        for (int i = 0; i < length; i++) {
            JsonNode value = at.apply(i);
            if (!value.isNumber() || !Float.isFinite(value.floatValue())) {
                throw server.failure("its response lacks a finite log-probability for each token");
            }
            logp[i] = value.floatValue();
        }
        return logp;
    }
}
