package org.waggle.driver.cli.dryrun;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.waggle.common.data.Group;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.Components;
import org.waggle.common.recipe.EpisodeRecipe;
import org.waggle.common.recipe.Recipe;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.common.spi.Sampler;
import org.waggle.common.storage.Storage;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.train.phase.PhaseExamples;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.ComputeSettings;
import org.waggle.executor.model.Models;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.rollout.inference.EpisodeRunner;

/**
 * Plays a few episodes with the initial policy in this process, for the hints that a run would print after a step.
 *
 * @param count how many to play under the recipe's limits; if empty, a short trial is played where that is cheap
 * @param log receives a summary and hints
 */
public record TrialEpisodes(OptionalInt count, Storage storage, Log log) {
    private static final int SHORT_EPISODES = 8;
    private static final int SHORT_TURNS = 3;
    private static final int SHORT_CALL_SECONDS = 10;
    private static final long SMALL_MODEL_PARAMETERS = 200_000_000;

    /**
     * The compute budget of a turn in a short trial, in tokens × model parameters. It limits the turn to a few seconds
     * of decoding on a CPU.
     */
    private static final long SHORT_TURN_WORK = 15_000_000_000L;

    /**
     * Plays trial episodes of the first phase that has an environment. A failed episode gives a hint rather than an
     * error, since a real run may never hit that failure, or may drop failed episodes.
     *
     * @param phases the recipe's phases, from {@link DataCheck#read}
     */
    public void play(Recipe recipe, List<PhaseExamples> phases) {
        if (count.equals(OptionalInt.of(0))) {
            return;
        }
        Optional<PhaseExamples> first =
                phases.stream().filter(phase -> phase.environment() != null).findFirst();
        if (first.isEmpty()) {
            count.ifPresent(
                    any -> log.accept("episodes: none played, because no phase samples them from an environment"));
            return;
        }
        Optional<String> obstacle = count.isPresent()
                ? Optional.empty()
                : obstacle(recipe, first.get().model());
        if (obstacle.isPresent()) {
            log.accept("episodes: none played, because %s; --episodes %d looks for failing tools"
                    .formatted(obstacle.get(), SHORT_EPISODES));
            return;
        }
        log.accept(
                count.isPresent()
                        ? "episodes: playing %d with the initial policy".formatted(count.getAsInt())
                        : ("episodes: playing %d with the initial policy, for up to %d short turns and %d s a call"
                                        + " (--episodes N plays whole ones, 0 none)")
                                .formatted(SHORT_EPISODES, SHORT_TURNS, SHORT_CALL_SECONDS));
        try {
            TrialReport.show(played(recipe, first.get()), log);
        } catch (RunException e) {
            log.warn(WarningKind.TRIAL_EPISODES_FAILED.of("the episodes could not be played: " + e.getMessage()));
        }
    }

    private static Optional<String> obstacle(Recipe recipe, ModelSpec model) {
        if (Components.all(recipe.environment(), Environment.class).stream().anyMatch(Environment::actsOnServer)) {
            return Optional.of("their actions would run on the environment's server");
        }
        long parameters = model.shape().layout().size();
        return parameters > SMALL_MODEL_PARAMETERS
                ? Optional.of("that would load a model of %,d parameters".formatted(parameters))
                : Optional.empty();
    }

    private List<Group> played(Recipe recipe, PhaseExamples phase) {
        Recipe part = recipe.parts().stream()
                .filter(each -> each.phases().stream()
                        .anyMatch(own -> own.name().equals(phase.phase().name())))
                .findFirst()
                .orElseThrow();
        Guarded<Environment> environment = Objects.requireNonNull(phase.environment());
        EpisodeRunner runner = count.isPresent()
                ? new EpisodeRunner(environment, recipe.episodes())
                : new EpisodeRunner(
                        new Guarded<>(
                                environment.name(),
                                new TimeLimited(environment.component()),
                                SHORT_CALL_SECONDS,
                                "the limit of check without --episodes"),
                        shortened(recipe.episodes(), phase.model()));
        try (OpenPolicy policy =
                Models.ofNodes(part, storage).get(0).open(ComputeSettings.of(recipe.engine(), OptionalInt.empty()))) {
            return runner.groups(
                    policy,
                    requests(phase, policy),
                    phase.phase().sampling().orElseThrow(),
                    SlotPlanner.fixed(SlotPlanner.Workload.TEXTS.cpuSlots()));
        }
    }

    private static EpisodeRecipe shortened(EpisodeRecipe limits, ModelSpec model) {
        int turnTokens = limits.maxTurnTokens() == 0 ? model.text().maxPositions() : limits.maxTurnTokens();
        return new EpisodeRecipe(
                Math.min(limits.maxTurns(), SHORT_TURNS),
                (int) Math.min(
                        turnTokens, SHORT_TURN_WORK / model.shape().layout().size()),
                limits.maxObservationTokens(),
                limits.maxPromptTokens(),
                limits.maxContextTokens(),
                limits.malformedCalls());
    }

    /**
     * Returns sampling requests that spread the trial episodes over as many training problems as possible, so that
     * tools get different arguments.
     */
    private List<Sampler.Request> requests(PhaseExamples phase, OpenPolicy policy) {
        int episodes = count.orElse(SHORT_EPISODES);
        int problems = (int) Math.min(episodes, phase.task().<Long>call("its size", task -> task.size(Split.TRAIN)));
        // An episode's prompt comes from its opening.
        int[] placeholder = {policy.tokenizer().endOfSequence()};
        return IntStream.range(0, problems)
                .mapToObj(index -> new Sampler.Request(
                        phase.task()
                                .call(
                                        "training problem " + index,
                                        task -> task.problem(phase.seed(), Split.TRAIN, index)),
                        placeholder,
                        0,
                        (episodes - index - 1) / problems + 1,
                        phase.seed().at("check").at(index),
                        0))
                .toList();
    }

    /**
     * Wraps an environment so that Waggle's timeout for component calls applies, even if the environment normally
     * enforces its own time limits.
     */
    private record TimeLimited(Environment environment) implements Environment {
        @Override
        public void prepare() {
            environment.prepare();
        }

        @Override
        public Episode open(Problem problem, Seed group, int sample) {
            return environment.open(problem, group, sample);
        }
    }
}
