package org.waggle.executor.rollout.episode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Sampler;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.rollout.CollectedRollout;
import org.waggle.executor.rollout.GroupSampler;
import org.waggle.executor.rollout.OpenedTags;

/**
 * Samples each completion as an episode. Only sampled tokens are trained; all others have log-probability and entropy
 * 0. A failed episode is returned with {@link Completion#EPISODE_FAILURE}, which the scoring stage acts on.
 *
 * @param settings {@code max-tokens} bounds an episode's turns together; see {@link EpisodeRecipe#maxContextTokens}
 * @param concurrency episodes that are open at once
 */
public record Episodes(
        Guarded<Environment> environment,
        EpisodeRecipe limits,
        SamplingSettings settings,
        int concurrency,
        EpisodeRoom room)
        implements GroupSampler {
    /** Episodes whose limits do not yield to a long prompt. */
    public Episodes(
            Guarded<Environment> environment, EpisodeRecipe limits, SamplingSettings settings, int concurrency) {
        this(environment, limits, settings, concurrency, EpisodeRoom.FIXED);
    }

    /**
     * The result of one episode: its prompt tokens, its completion and, if it could be opened, the environment's
     * episode.
     */
    private record Played(int[] prompt, Completion completion, Optional<Episode> episode) {
        boolean hasFailed() {
            return completion.extra().containsKey(Completion.EPISODE_FAILURE);
        }
    }

    @Override
    public int longestPrompt(ModelSpec model, List<Sampler.Request> requests) {
        int longest = requests.stream()
                .mapToInt(request -> request.prompt().length)
                .max()
                .orElse(0);
        // A default bound is the room for what the environment adds to a request's prompt.
        return room.widened(limits, longest)
                .longestPrompt(model.text().maxPositions(), room.turns().needed(settings.maxTokens()));
    }

    @Override
    public SlotPlanner.Demand demand(ModelSpec model, List<Sampler.Request> requests) {
        int prompt = longestPrompt(model, requests);
        return new SlotPlanner.Demand(maxSequences(requests), prompt, longestEpisode(model, prompt));
    }

    private int longestEpisode(ModelSpec model, int prompt) {
        return room.widened(limits, prompt - limits.maxPromptTokens())
                .longestEpisode(model.text().maxPositions(), settings.maxTokens());
    }

    @Override
    public List<Group> sample(ModelSpec model, CollectedRollout rollout, List<Group> groups) {
        environment.callWithoutTimeout("before the first episode", it -> {
            it.prepare();
            return true;
        });
        List<Sampler.Request> requests = rollout.requests();
        EpisodeBatch batch = new EpisodeBatch(rollout.generator(), TokenizerCache.prompts(model));
        List<Supplier<Played>> episodes = new ArrayList<>();
        requests.forEach(request -> IntStream.range(0, request.samples())
                .forEach(i -> episodes.add(() -> play(model, batch, request, request.firstSample() + i))));
        List<Played> played = batch.run(episodes, concurrency);
        List<Group> sampled = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < groups.size(); i++) {
            List<Played> own = played.subList(from, from + requests.get(i).samples());
            sampled.add(annotated(joined(groups.get(i), own), own));
            from += own.size();
        }
        return sampled;
    }

    private Played play(ModelSpec model, EpisodeBatch batch, Sampler.Request request, int sample) {
        PolicyAgent.Bounds bounds =
                new PolicyAgent.Bounds(longestPrompt(model, List.of(request)), prompt -> longestEpisode(model, prompt));
        try (PolicyAgent agent = new PolicyAgent(
                batch,
                request.problem(),
                limits,
                bounds,
                settings,
                request.seed().at(sample))) {
            EpisodeLoop loop = new EpisodeLoop(environment, limits.maxTurns(), agent);
            Trajectory trajectory = loop.run(request.problem(), request.seed().at("environment"), sample);
            int filler = batch.prompts().tokenizer().endOfSequence();
            Completion completion = EpisodeCompletion.of(
                    sample, request.round(), agent.turns(), trajectory, loop.truncatedObservations(), filler);
            if (agent.turns().isEmpty()) {
                return new Played(new int[0], completion, loop.episode());
            }
            String prompt = batch.prompts().tokenizer().decodeVerbatim(agent.prompt());
            return new Played(
                    agent.prompt(),
                    OpenedTags.noted(prompt, List.of(completion)).get(0),
                    loop.episode());
        }
    }

    /**
     * Combines played episodes into a group. An episode that failed before its first turn has no prompt, and takes
     * another episode's.
     */
    private static Group joined(Group empty, List<Played> played) {
        int[] usual = played.stream()
                .map(Played::prompt)
                .filter(prompt -> prompt.length > 0)
                .findFirst()
                .orElse(empty.promptTokens());
        return Group.concat(played.stream()
                .map(each -> empty.with(each.prompt().length > 0 ? each.prompt() : usual, List.of(each.completion())))
                .toList());
    }

    private Group annotated(Group group, List<Played> played) {
        List<Integer> intact = IntStream.range(0, played.size())
                .filter(index -> !played.get(index).hasFailed())
                .boxed()
                .toList();
        if (intact.isEmpty()) {
            return group;
        }
        List<Completion> completions = new ArrayList<>(group.completions());
        List<Map<String, String>> extras = annotations(
                group.with(intact.stream().map(completions::get).toList()),
                intact.stream()
                        .map(index -> played.get(index).episode().orElseThrow())
                        .toList());
        for (int i = 0; i < intact.size(); i++) {
            int index = intact.get(i);
            extras.get(i)
                    .forEach((name, value) ->
                            completions.set(index, completions.get(index).with(name, value)));
        }
        return group.with(completions);
    }

    private List<Map<String, String>> annotations(Group group, List<Episode> episodes) {
        String about = "problem " + group.problem().id();
        try {
            List<Map<String, String>> extras =
                    GuardedEpisode.call(environment, about, it -> it.annotate(group, episodes));
            environment.check(
                    extras.size() == group.size(), extras.size() + " annotations", "must be one per episode", about);
            return extras;
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return Collections.nCopies(
                    group.size(), Map.of(Completion.EPISODE_FAILURE, String.valueOf(e.getMessage())));
        }
    }
}
