package org.waggle.executor.rollout.inference;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.Check;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EnvironmentRecipe;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.ReasoningHabit;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.rollout.CollectedRollout;
import org.waggle.executor.rollout.GroupSampler;
import org.waggle.executor.rollout.episode.EpisodeRoom;
import org.waggle.executor.rollout.episode.Episodes;

/**
 * Runs episodes outside a training run, with the sampler that training uses.
 *
 * @param environment bound to its code and data
 */
public record EpisodeRunner(Guarded<Environment> environment, EpisodeRecipe limits, EpisodeRoom room)
        implements Serializable {
    private static final int MAX_TOKENS = 1024;

    /** A runner whose limits do not yield to a long prompt. */
    public EpisodeRunner(Guarded<Environment> environment, EpisodeRecipe limits) {
        this(environment, limits, EpisodeRoom.FIXED);
    }

    /** Returns a copy in which other limits yield to a long prompt. */
    public EpisodeRunner with(EpisodeRoom other) {
        return new EpisodeRunner(environment, limits, other);
    }

    /**
     * Returns the runner of an environment.
     *
     * @param bound the recipe's environment with its code and tables
     */
    public static EpisodeRunner of(EnvironmentRecipe recipe, Environment bound) {
        String name = "environment " + recipe.environment().getClass().getSimpleName();
        return new EpisodeRunner(
                new Guarded<>(name, bound, recipe.engine().componentTimeoutSeconds()), recipe.episodes());
    }

    /** Returns the default {@code max-tokens} of an episode. */
    public static int defaultMaxTokens(ModelSpec model) {
        return ReasoningHabit.defaultTokens(
                model, Math.min(MAX_TOKENS, model.text().maxPositions() / 2));
    }

    /**
     * Validates that a model can take part in episodes.
     *
     * @throws RunException if it has no chat template
     */
    public static void requireChatTemplate(ModelSpec model) {
        if (ChatTemplate.of(model.files()).isEmpty()) {
            throw RunException.input(
                    "Cannot run episodes: the model has no chat template to separate their turns (use an instruct"
                            + " model, or add %s to its folder)",
                    ChatTemplate.FILE);
        }
    }

    /**
     * Validates that a model can run episodes with these settings.
     *
     * @throws RunException if the model has no chat template, or no room for a prompt
     */
    public void validate(ModelSpec model, SamplingSettings settings) {
        requireChatTemplate(model);
        requireRoomForPrompt(model, settings);
    }

    /** Validates that a completion of the maximum length does not fill the model's context. */
    public static void requireRoomForPrompt(ModelSpec model, SamplingSettings settings) {
        int positions = model.text().maxPositions();
        Check.that(
                settings.maxTokens() < positions,
                "max-tokens",
                settings.maxTokens(),
                "must be less than %d, the model's context length".formatted(positions));
    }

    /**
     * Returns the sampler of a model's episodes, after {@link #validate}. It opens as many at once as there are slots,
     * each sized for the longest episode allowed.
     */
    public GroupSampler sampler(ModelSpec model, SamplingSettings settings, SlotPlanner slots) {
        return sampler(model, settings, slots, List.of());
    }

    private GroupSampler sampler(
            ModelSpec model, SamplingSettings settings, SlotPlanner slots, List<Sampler.Request> requests) {
        validate(model, settings);
        SlotPlanner.Demand each = new Episodes(environment, limits, settings, 1, room).demand(model, requests);
        SlotPlanner.Demand unlimited = new SlotPlanner.Demand(Integer.MAX_VALUE, each.promptTokens(), each.tokens());
        return new Episodes(environment, limits, settings, slots.slots(model.shape(), unlimited), room);
    }

    /** Returns the episodes, [requests][samples]. A failed one has {@link Completion#EPISODE_FAILURE}. */
    public List<List<Completion>> run(
            OpenPolicy policy, List<Sampler.Request> requests, SamplingSettings settings, SlotPlanner slots) {
        return groups(policy, requests, settings, slots).stream()
                .map(Group::completions)
                .toList();
    }

    /** As {@link #run}, with a group for each request. */
    public List<Group> groups(
            OpenPolicy policy, List<Sampler.Request> requests, SamplingSettings settings, SlotPlanner slots) {
        GroupSampler sampler = sampler(policy.spec(), settings, slots, requests);
        int episodes = requests.stream().mapToInt(Sampler.Request::samples).sum();
        if (episodes == 0) {
            return List.of();
        }
        List<Group> empty = requests.stream()
                .map(request ->
                        new Group(new GroupId(1, 0, 0), request.problem(), request.prompt(), 0, settings, List.of()))
                .toList();
        return slots.decode(
                policy,
                requests,
                sampler.demand(policy.spec(), requests),
                session -> sampler.sample(policy.spec(), new CollectedRollout(requests, session), empty));
    }
}
