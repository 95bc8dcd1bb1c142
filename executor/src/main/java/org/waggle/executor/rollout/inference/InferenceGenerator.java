package org.waggle.executor.rollout.inference;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Sampler;
import org.waggle.common.warning.Warning;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.unread.GenerationSettings;
import org.waggle.executor.rollout.CollectedRollout;
import org.waggle.executor.rollout.LimitKind;

/**
 * Generates completions in this process, without Spark. Closing it closes the model.
 *
 * @param policy the open model
 * @param limit whether {@code max-tokens} yields to a long prompt
 */
public record InferenceGenerator(OpenPolicy policy, LimitKind limit) implements AutoCloseable {
    /**
     * Opens a language model on all CPU cores, or on a GPU. It samples with the model's {@link InferenceModel#rules}.
     *
     * @param hints receives the hints about the model
     * @throws RunException if it has no LM head
     */
    public static InferenceGenerator open(InferenceModel model, OptionalInt gpu, Consumer<Warning> hints) {
        model.requireLanguageModel();
        model.model().hints().forEach(hints);
        return new InferenceGenerator(
                model.open(gpu, Runtime.getRuntime().availableProcessors()).with(model.rules()), LimitKind.STATED);
    }

    /** Returns a generator for the same model whose chat template uses the current date. */
    public InferenceGenerator today() {
        return new InferenceGenerator(policy.today(), limit);
    }

    /** Returns a generator for the same model with another kind of limit. */
    public InferenceGenerator with(LimitKind kind) {
        return new InferenceGenerator(policy, kind);
    }

    /** Returns the model's default generation settings. */
    public GenerationSettings generation() {
        return GenerationSettings.of(policy.spec().files());
    }

    /** Samples completions, [problems][samples], in the order of the problems. */
    public List<List<Completion>> complete(
            List<Problem> problems, int samples, SamplingSettings settings, Seed seed, SlotPlanner slots) {
        return sampled(problems, samples, settings, seed, slots, session -> session);
    }

    /** Runs episodes and returns them, [problems][samples], in the order of the problems. */
    public List<List<Completion>> play(
            List<Problem> problems,
            int samples,
            SamplingSettings settings,
            Seed seed,
            EpisodeRunner runner,
            SlotPlanner slots) {
        return runner.run(policy, requests(problems, samples, settings, seed), settings, slots);
    }

    /** Generates one completion and streams its text to the sink; the result equals that of {@link #complete}. */
    public void stream(Problem problem, SamplingSettings settings, Seed seed, Consumer<String> sink) {
        List<StreamedDecoding> streamed = new ArrayList<>();
        List<List<Completion>> completions =
                sampled(List.of(problem), 1, settings, seed, SlotPlanner.fixed(1), session -> {
                    int longest = settings.stop().stream()
                            .mapToInt(String::length)
                            .max()
                            .orElse(0);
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
            SlotPlanner slots,
            UnaryOperator<DecodingSession> around) {
        return CollectedRollout.of(
                policy,
                requests(problems, samples, settings, seed),
                request -> limit.fitted(settings, policy.spec(), request),
                slots,
                around);
    }

    /** Returns a request for each problem, and validates that its prompt fits. */
    public List<Sampler.Request> requests(List<Problem> problems, int samples, SamplingSettings settings, Seed seed) {
        List<Sampler.Request> requests = new ArrayList<>();
        for (Problem problem : problems) {
            requests.add(
                    new Sampler.Request(problem, tokens(problem, settings), 0, samples, seed.at(requests.size()), 0));
        }
        return requests;
    }

    private int[] tokens(Problem problem, SamplingSettings settings) {
        int[] tokens = policy.prompts().tokens(problem);
        EpisodeRunner.requireRoomForPrompt(policy.spec(), settings);
        int positions = policy.spec().text().maxPositions();
        int room = positions - limit.needed(settings.maxTokens());
        if (tokens.length == 0 || tokens.length > room) {
            throw RunException.input(
                    "Invalid prompt: '%s' has %d tokens (must be 1 to %d: the model's context length"
                            + " %d minus --max-tokens)",
                    problem.prompt(), tokens.length, room, positions);
        }
        return tokens;
    }

    @Override
    public void close() {
        policy.close();
    }
}
