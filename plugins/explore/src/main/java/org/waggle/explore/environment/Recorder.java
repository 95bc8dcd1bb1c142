package org.waggle.explore.environment;

import java.util.ArrayList;
import java.util.List;
import org.waggle.common.failure.RunException;
import org.waggle.explore.environment.Playout.Transition;
import org.waggle.explore.environment.Simulator.Actor;
import org.waggle.explore.environment.Simulator.Spaces;

/** Records an actor's episode, and validates what the environment returns. */
final class Recorder {
    private final Actor actor;
    private final Spaces spaces;
    private final List<Transition> transitions = new ArrayList<>();
    private double[] observation;
    private double[] action = {};

    Recorder(Actor actor, Spaces spaces, double[] first) {
        this.actor = actor;
        this.spaces = spaces;
        this.observation = validated(first);
    }

    int time() {
        return transitions.size();
    }

    double[] act() {
        action = actor.act(observation, time());
        return action;
    }

    /** Records the result of the last action. */
    void add(double[] next, double reward, double auxiliaryReward) {
        requireFinite("reward", reward, auxiliaryReward);
        transitions.add(new Transition(observation, action, reward, auxiliaryReward));
        observation = validated(next);
    }

    Playout finish(double[] behavior, double[] image) {
        requireFinite("behavior", behavior);
        requireFinite("image", image);
        return new Playout(List.copyOf(transitions), behavior, image);
    }

    private double[] validated(double[] values) {
        if (values.length != spaces.observations()) {
            throw RunException.input(
                    "Invalid observation of the environment: %d values after %d steps (must be %d)",
                    values.length, time(), spaces.observations());
        }
        requireFinite("observation", values);
        return values;
    }

    private void requireFinite(String what, double... values) {
        for (double value : values) {
            if (!Double.isFinite(value)) {
                throw RunException.input(
                        "Invalid %s of the environment: %s after %d steps (must be finite)", what, value, time());
            }
        }
    }
}
