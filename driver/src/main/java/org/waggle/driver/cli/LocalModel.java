package org.waggle.driver.cli;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Precision;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.model.Model;
import org.waggle.executor.model.ModelFolder;
import org.waggle.executor.policy.OpenPolicy;
import org.waggle.executor.rollout.CollectedRollout;
import org.waggle.executor.tokenizer.ChatTemplate;
import org.waggle.executor.tokenizer.Tokenizer;

/**
 * A model open in this process, for commands that need no Spark.
 *
 * @param policy the open model
 */
record LocalModel(OpenPolicy policy) implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int SLOTS = 32;
    private static final int HEAD_CHUNK = 4096;

    /** @param gpu the GPU to compute on; empty for the CPU */
    static LocalModel open(Model model, Precision precision, OptionalInt gpu) {
        int threads = Runtime.getRuntime().availableProcessors();
        return open(model, new ComputeSettings(gpu, threads, threads, HEAD_CHUNK, Activations.KEPT, precision));
    }

    static LocalModel open(Model model, ComputeSettings settings) {
        if (!model.spec().shape().speaks()) {
            throw RunException.input(
                    "Cannot write with this model: it is a judge (ask it by: waggle reward '{type: model, model: …}')");
        }
        model.hints().forEach(hint -> System.err.println("hint: " + hint));
        return new LocalModel(model.open(settings));
    }

    /** The same model, whose chats are of today. */
    LocalModel today() {
        return new LocalModel(policy.today());
    }

    /** Whether it comes with a chat template. */
    boolean isMadeForChats() {
        return ChatTemplate.of(policy.spec().files()).isPresent();
    }

    /** How the model generates by default: older folders say it in the file that says how it is built. */
    JsonNode generation() {
        Map<String, String> files = policy.spec().files();
        try {
            return JSON.readTree(
                    files.getOrDefault(Tokenizer.GENERATION_FILE, files.getOrDefault(ModelFolder.CONFIG, "{}")));
        } catch (JsonProcessingException e) {
            throw RunException.input(
                    "Cannot read %s: not JSON (%s)", Tokenizer.GENERATION_FILE, e.getOriginalMessage());
        }
    }

    /** Tokens that fit behind the longest of some prompts. */
    int room(List<Problem> problems) {
        return policy.spec().shape().maxPositions()
                - problems.stream()
                        .mapToInt(problem -> policy.prompts().tokens(problem).length)
                        .max()
                        .orElse(0);
    }

    /** Completions of problems, [problems][samples], in the order of the problems. */
    List<List<Completion>> complete(List<Problem> problems, int samples, SamplingSettings settings, Seed seed) {
        return sampled(problems, samples, settings, seed, session -> session);
    }

    /** One completion of one problem, its text handed over as it grows; the same as {@link #complete} gives. */
    void stream(Problem problem, SamplingSettings settings, Seed seed, Consumer<String> sink) {
        List<StreamedDecoding> streamed = new ArrayList<>();
        List<List<Completion>> completions = sampled(List.of(problem), 1, settings, seed, session -> {
            int longest =
                    settings.stop().stream().mapToInt(String::length).max().orElse(0);
            streamed.add(new StreamedDecoding(session, sink, longest));
            return streamed.get(0);
        });
        streamed.get(0).finish(completions.get(0).get(0).text());
    }

    private List<List<Completion>> sampled(
            List<Problem> problems,
            int samples,
            SamplingSettings settings,
            Seed seed,
            UnaryOperator<DecodingSession> around) {
        List<Sampler.Request> requests = new ArrayList<>();
        for (Problem problem : problems) {
            requests.add(
                    new Sampler.Request(problem, tokens(problem, settings), 0, samples, seed.at(requests.size()), 0));
        }
        return CollectedRollout.of(policy, requests, settings, SLOTS, around);
    }

    private int[] tokens(Problem problem, SamplingSettings settings) {
        int[] tokens = policy.prompts().tokens(problem);
        int positions = policy.spec().shape().maxPositions();
        Check.that(
                settings.maxTokens() < positions,
                "max-tokens",
                settings.maxTokens(),
                "must be less than %d, the model's positions".formatted(positions));
        int room = positions - settings.maxTokens();
        if (tokens.length == 0 || tokens.length > room) {
            throw RunException.input(
                    "Invalid prompt: '%s' has %d tokens (must be 1 to %d: the model's %d positions less --max-tokens)",
                    problem.prompt(), tokens.length, room, positions);
        }
        return tokens;
    }

    @Override
    public void close() {
        policy.close();
    }
}
