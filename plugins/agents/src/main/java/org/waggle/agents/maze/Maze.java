package org.waggle.agents.maze;

import java.util.List;
import java.util.Optional;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.Check;
import org.waggle.common.spi.Environment;
import org.waggle.common.spi.Episode;

/**
 * Fetch the key, then reach the exit. An action is one of the letters n, e, s and w; anything else wastes the turn. An
 * observation is the row, the column and a sign: {@code -} without the key, {@code !} on picking it up and {@code +}
 * with it.
 *
 * <p>The named rewards are:
 *
 * <ul>
 *   <li>{@code success}: 1 for ending at the exit with the key
 *   <li>{@code score}: 1 for the key and 1 for success, as a game's score increments
 *   <li>{@code outcome}: 1 for success; otherwise 0.5 for submitting with the key and 0.1 without it
 *   <li>{@code look}: 1 for each look
 *   <li>{@code cells}: 1 for each cell that the episode enters for the first time
 * </ul>
 */
@Doc("A grid world for the maze task: fetch the key, then reach the exit. Its expert is a noisy scripted teacher.")
public record Maze(
        @Default("12") @Doc("Turns until the episode is truncated, >= 1.")
        int turns,

        @Default("0.1") @Doc("Probability that a move goes in a random direction, in [0, 1].")
        double slip,

        @Default("false")
        @Doc("Whether the episode ends only by the action x (submit). This also adds the action l (look).")
        boolean submit,

        @Default("[success]") @Doc("Named rewards to return: success, score, outcome, look or cells.")
        List<String> rewards,

        @Default("0.5") @Doc("Probability that the teacher takes a random action, in [0, 1].")
        double teacherNoise,

        @Default("0")
        @Doc("Share of the layouts on which the teacher, once it has the key, walks back to the start, in [0, 1].")
        double teacherLost)
        implements Environment {
    private static final List<String> REWARDS = List.of("success", "score", "outcome", "look", "cells");

    public Maze {
        Check.that(turns >= 1, "turns", turns, "must be >= 1");
        Check.that(slip >= 0 && slip <= 1, "slip", slip, "must be in [0, 1]");
        Check.that(REWARDS.containsAll(rewards), "rewards", rewards, "must be among " + REWARDS);
        Check.that(teacherNoise >= 0 && teacherNoise <= 1, "teacher-noise", teacherNoise, "must be in [0, 1]");
        Check.that(teacherLost >= 0 && teacherLost <= 1, "teacher-lost", teacherLost, "must be in [0, 1]");
        rewards = List.copyOf(rewards);
    }

    @Override
    public Episode open(Problem problem, Seed group, int sample) {
        return new Walk(this, Layout.parse(problem.prompt()), Chats.of(problem), group.at(sample));
    }

    @Override
    public Optional<List<String>> rewardNames() {
        return Optional.of(rewards);
    }
}
