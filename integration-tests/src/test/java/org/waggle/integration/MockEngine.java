package org.waggle.integration;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.Quantization;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.SerializableStorage;
import org.waggle.common.storage.Storage;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.engine.LogitRules;
import org.waggle.executor.learn.gradient.TrainerScores;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.model.QuantizedModels;
import org.waggle.executor.model.policy.InitialWeights;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.storage.StoredWeights;
import org.waggle.executor.rollout.CollectedRollout;

/** The model behind a {@link MockVllm}. A response is a function of the loaded weights and the request. */
final class MockEngine implements AutoCloseable {
    static final String BASE = "policy";

    private final Storage storage = new Storage(new Configuration());
    private final Model base;
    private final Map<String, OpenPolicy> loaded = new TreeMap<>();

    MockEngine(String folder, Quantization quantization) {
        base = QuantizedModels.of(read(folder), quantization);
        reset();
    }

    private Model read(String folder) {
        return new ModelFolder(storage, storage.qualified(folder)).model(BASE, new PromptRecipe.Plain());
    }

    /** Returns to the state of a newly started server. */
    synchronized void reset() {
        close();
        loadInitial(BASE);
    }

    synchronized List<String> names() {
        return List.copyOf(loaded.keySet());
    }

    void loadInitial(String name) {
        load(name, base);
    }

    void loadAdapter(String name, String folder) {
        Model adapter = QuantizedModels.of(read(folder), base.spec().quantization());
        load(name, new Model(adapter.spec(), adapter.weights(), base.base()));
    }

    void reload(String folder) {
        Path path = storage.qualified(folder);
        if (storage.list(path).stream()
                .anyMatch(file -> file.getPath().getName().matches("(?!model).*safetensors"))) {
            throw new IllegalArgumentException("Unrelated safetensors file in " + folder);
        }
        InitialWeights weights = StoredWeights.of(new SerializableStorage(storage.configuration()), path, base.spec());
        load(BASE, new Model(base.spec(), weights, weights));
    }

    private synchronized void load(String name, Model model) {
        OpenPolicy opened = model.open(ComputeSettings.cpu(1, 64));
        unload(name);
        loaded.put(name, opened);
    }

    synchronized boolean unload(String name) {
        try (OpenPolicy removed = loaded.remove(name)) {
            return removed != null;
        }
    }

    /** Returns the choice for a completions request; nothing for an unknown model. */
    synchronized Optional<Map<String, Object>> complete(
            JsonNode request, int contextLength, Function<TokenTrace, float[]> logprobs) {
        OpenPolicy policy = loaded.get(request.path("model").asText());
        if (policy == null) {
            return Optional.empty();
        }
        int[] prompt = StreamSupport.stream(request.path("prompt").spliterator(), false)
                .mapToInt(JsonNode::intValue)
                .toArray();
        Sampler.Request one = new Sampler.Request(
                new Problem("p", "p", "", Map.of()),
                prompt,
                0,
                1,
                new Seed(request.path("seed").longValue()),
                0);
        Completion completion = CollectedRollout.of(
                        policy.with(rules(request)),
                        List.of(one),
                        settings(request, contextLength - prompt.length),
                        SlotPlanner.fixed(1),
                        session -> session)
                .get(0)
                .get(0);
        Map<String, Object> choice = new TreeMap<>();
        choice.put("token_ids", completion.tokens());
        choice.put("prompt_token_ids", prompt);
        choice.put("finish_reason", completion.stop() == StopReason.LENGTH ? "length" : "stop");
        choice.put("logprobs", Map.of("token_logprobs", logprobs.apply(completion.trace())));
        if (request.has("prompt_logprobs")) {
            ArrayNode scored = JsonNodeFactory.instance.arrayNode().addNull();
            float[] logp = TrainerScores.logp(policy.policy(), prompt);
            for (int i = 0; i < logp.length; i++) {
                scored.addObject().putObject(String.valueOf(prompt[i + 1])).put("logprob", logp[i]);
            }
            choice.put("prompt_logprobs", scored);
        }
        return Optional.of(choice);
    }

    /** Waggle sends a bias only to suppress tokens. */
    private static LogitRules rules(JsonNode request) {
        List<Integer> suppressed = request.path("logit_bias").properties().stream()
                .filter(bias -> bias.getValue().intValue() == -100)
                .map(bias -> Integer.valueOf(bias.getKey()))
                .toList();
        return new LogitRules(LogitRules.NONE.vocabulary(), 1, suppressed, List.of());
    }

    private static SamplingSettings settings(JsonNode request, int room) {
        return new SamplingSettings(
                request.path("temperature").asDouble(1),
                request.path("top_k").asInt(),
                request.path("top_p").asDouble(1),
                request.path("min_p").asDouble(),
                request.path("min_tokens").asInt(),
                Math.min(room, request.path("max_tokens").asInt()),
                StreamSupport.stream(request.path("stop").spliterator(), false)
                        .map(JsonNode::asText)
                        .toList());
    }

    @Override
    public synchronized void close() {
        names().forEach(this::unload);
    }
}
