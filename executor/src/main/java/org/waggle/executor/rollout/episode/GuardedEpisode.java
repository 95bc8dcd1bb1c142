package org.waggle.executor.rollout.episode;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;
import org.waggle.executor.call.guard.Guarded;

/**
 * Bounds the time of an episode's calls and validates their results. Every failure is a {@link RunException} that names
 * the environment and the episode.
 *
 * @param about names the episode in messages
 */
record GuardedEpisode(Guarded<Environment> environment, Episode episode, String about) implements Episode {
    /** Opens an episode; the last three parameters are those of {@link Environment#open}. */
    static GuardedEpisode open(
            Guarded<Environment> environment, String about, Problem problem, Seed group, int sample) {
        return new GuardedEpisode(environment, call(environment, about, it -> it.open(problem, group, sample)), about);
    }

    /** Calls the environment, within its time limit. */
    static <R> R call(Guarded<Environment> environment, String about, Function<Environment, R> call) {
        Function<Environment, R> attributed = it -> {
            try {
                return call.apply(it);
            } catch (RunException e) {
                throw e.withSuffix(" (%s; %s)".formatted(environment.name(), about));
            }
        };
        return environment.component().hasTimeLimit()
                ? environment.call(about, attributed)
                : environment.callWithoutTimeout(about, attributed);
    }

    @Override
    public Chat opening() {
        return call(environment, about, it -> episode.opening());
    }

    @Override
    public Outcome step(Action action) {
        Outcome outcome = call(environment, about, it -> episode.step(action));
        requireFinite(outcome.rewards());
        environment.check(
                outcome.terminated()
                        || outcome.truncated()
                        || !outcome.observations().isEmpty(),
                "a step without an observation",
                "must have one unless the episode ends",
                about);
        return outcome;
    }

    @Override
    public Map<String, Double> finish() {
        Map<String, Double> rewards = call(environment, about, it -> new TreeMap<>(episode.finish()));
        requireFinite(rewards);
        return rewards;
    }

    private void requireFinite(Map<String, Double> rewards) {
        rewards.forEach((name, value) -> environment.check(
                value != null && Double.isFinite(value), "%s is %s".formatted(name, value), "must be finite", about));
    }

    @Override
    public Optional<Action> expertAction() {
        return call(environment, about, it -> episode.expertAction());
    }

    @Override
    public void close() {
        call(environment, about, it -> {
            episode.close();
            return true;
        });
    }
}
