package org.waggle.executor.rollout.episode;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Generator;
import org.waggle.executor.call.guard.Background;
import org.waggle.executor.prompt.EpisodeFormat;

/** The policy in one episode. It blocks while a turn is sampled, and keeps its decoding slot until it is closed. */
final class PolicyAgent implements Agent, AutoCloseable {
    private final EpisodeBatch batch;
    private final Problem problem;
    private final EpisodeRecipe limits;
    private final Bounds bounds;
    private final SamplingSettings settings;
    private final Seed seed;
    private final List<SampledTurn> turns = new ArrayList<>();
    private int[] prompt = {};
    private int written;
    private int observed;
    private @Nullable EpisodeFormat format;
    private Generator.@Nullable Sequence sequence;

    /**
     * The tokens of one sampled turn.
     *
     * @param bridge the tokens inserted between the previous turn and this one, such as observations
     */
    record SampledTurn(int[] bridge, Completion sampled) {}

    /**
     * The most tokens that an episode may have.
     *
     * @param prompt in its prompt
     * @param episode in all, by the length of its prompt
     */
    record Bounds(int prompt, IntUnaryOperator episode) {}

    /** An agent whose token t of turn k is drawn with {@code seed.at("turn").at(k).at(t)}. */
    PolicyAgent(
            EpisodeBatch batch,
            Problem problem,
            EpisodeRecipe limits,
            Bounds bounds,
            SamplingSettings settings,
            Seed seed) {
        this.batch = batch;
        this.problem = problem;
        this.limits = limits;
        this.bounds = bounds;
        this.settings = settings;
        this.seed = seed;
    }

    @Override
    public void start(Episode episode, Chat opening) {
        format = new EpisodeFormat(batch.prompts(), opening, problem);
        prompt = format.prompt();
        sequence = batch.open(prompt, bounds.prompt());
    }

    @Override
    public Optional<Action> act(List<Observation> observations) {
        int[] bridge = turns.isEmpty() ? new int[0] : bridge(observations);
        int room = capacity() - written - observed - bridge.length;
        if (room < 1 || written >= settings.maxTokens()) {
            return Optional.empty();
        }
        CompletableFuture<Completion> turn = new CompletableFuture<>();
        Objects.requireNonNull(sequence)
                .next(
                        bridge,
                        within(Math.min(room, settings.maxTokens() - written)),
                        seed.at("turn").at(turns.size()),
                        turn::complete);
        batch.arrived();
        Completion sampled = Background.await(turn);
        turns.add(new SampledTurn(bridge, sampled));
        written += sampled.length();
        observed += bridge.length;
        Action action = format().action(sampled.tokens(), sampled.text());
        return Optional.of(limits.malformedCalls().applied(action, sampled.text()));
    }

    /** Returns the most tokens of all turns and observations together. */
    private int capacity() {
        int rest = bounds.episode().applyAsInt(prompt.length) - prompt.length;
        return limits.maxContextTokens() == 0 ? Math.min(rest, settings.maxTokens()) : rest;
    }

    private int[] bridge(List<Observation> observations) {
        int[] previous = turns.get(turns.size() - 1).sampled().tokens();
        return format().bridge(observations, format().hasEnded(previous));
    }

    private SamplingSettings within(int room) {
        return settings.within(limits.maxTurnTokens() > 0 ? Math.min(room, limits.maxTurnTokens()) : room);
    }

    @Override
    public Trajectory.End limit() {
        return Trajectory.End.MAX_TOKENS;
    }

    @Override
    public Observation truncated(Observation observation) {
        // An observation above the capacity ends the episode unseen, so that cut only bounds the transcript.
        int limit = limits.maxObservationTokens() > 0 ? limits.maxObservationTokens() : capacity();
        return format().truncated(observation, limit);
    }

    private EpisodeFormat format() {
        return Objects.requireNonNull(format);
    }

    int[] prompt() {
        return prompt;
    }

    List<SampledTurn> turns() {
        return turns;
    }

    @Override
    public void close() {
        if (turns.isEmpty()) {
            batch.arrived();
        }
        if (sequence != null) {
            sequence.close();
        }
    }
}
