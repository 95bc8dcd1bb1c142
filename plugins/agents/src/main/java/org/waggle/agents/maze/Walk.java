package org.waggle.agents.maze;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.data.Outcome;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.spi.Episode;

/** One episode of a {@link Maze}. */
final class Walk implements Episode {
    private static final String LOOK = "l";
    private static final String SUBMIT = "x";

    private final Maze maze;
    private final Layout layout;
    private final Chat prompt;
    private final Seed seed;
    private final Set<Cell> visited = new HashSet<>();
    private Cell position;
    private boolean hasKey;
    private int turn;

    Walk(Maze maze, Layout layout, Chat prompt, Seed seed) {
        this.maze = maze;
        this.layout = layout;
        this.prompt = prompt;
        this.seed = seed;
        position = layout.start();
        visited.add(position);
    }

    /**
     * Returns the prompt followed by {@code -} (no key). The prompt ends with the start cell, so the result ends like
     * an observation.
     */
    @Override
    public Chat opening() {
        return Chats.appended(prompt, "", "-");
    }

    @Override
    public Outcome step(Action action) {
        String command = action.answer();
        move(command);
        turn++;
        boolean findsKey = !hasKey && position.equals(layout.key());
        hasKey |= findsKey;
        boolean ends = maze.submit() ? command.equals(SUBMIT) : isSolved();
        int success = ends && isSolved() ? 1 : 0;
        Map<String, Double> rewards = new TreeMap<>(Map.of(
                "success", (double) success,
                "score", success + (findsKey ? 1.0 : 0.0),
                "outcome", ends ? outcome() : 0.0,
                "look", maze.submit() && command.equals(LOOK) ? 1.0 : 0.0,
                "cells", visited.add(position) ? 1.0 : 0.0));
        rewards.keySet().retainAll(maze.rewards());
        String sign = findsKey ? "!" : hasKey ? "+" : "-";
        return new Outcome(List.of(Observation.user(position + sign)), rewards, ends, !ends && turn >= maze.turns());
    }

    private void move(String command) {
        if (command.length() == 1 && Cell.MOVES.contains(command)) {
            Seed slip = seed.at("slip").at(turn);
            char move = slip.uniform() < maze.slip() ? anyOf(Cell.MOVES, slip) : command.charAt(0);
            position = position.after(move, layout.size());
        }
    }

    private boolean isSolved() {
        return hasKey && position.equals(layout.exit());
    }

    private double outcome() {
        return isSolved() ? 1 : hasKey ? 0.5 : 0.1;
    }

    @Override
    public Optional<Action> expertAction() {
        if (isSolved()) {
            return Optional.of(new Action(SUBMIT));
        }
        Seed noise = seed.at("teacher").at(turn);
        boolean isLost = new Seed(0).at("lost").at(layout.toString()).uniform() < maze.teacherLost();
        Cell goal = !hasKey ? layout.key() : isLost ? layout.start() : layout.exit();
        char action = noise.uniform() < maze.teacherNoise()
                ? anyOf(Cell.MOVES + (maze.submit() ? LOOK : ""), noise)
                : position.towards(goal);
        return Optional.of(new Action(String.valueOf(action)));
    }

    private static char anyOf(String letters, Seed seed) {
        return letters.charAt((int) seed.at("letter").below(letters.length()));
    }
}
