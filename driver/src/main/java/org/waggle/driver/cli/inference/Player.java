package org.waggle.driver.cli.inference;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.Action;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Observation;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.MalformedCalls;
import org.waggle.common.spi.Episode;
import org.waggle.driver.report.TranscriptLine;
import org.waggle.executor.rollout.episode.Agent;

/** The agent of {@code waggle play}. It prints the episode as it happens. */
final class Player implements Agent {
    private final Queue<String> script;
    private final Source source;
    private final MalformedCalls malformedCalls;
    private final BufferedReader input =
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8.newDecoder()));
    private @Nullable Episode episode;
    private @Nullable TypedActions syntax;

    /** The source of further actions once the scripted actions run out. */
    enum Source {
        NONE,
        EXPERT,
        STANDARD_INPUT
    }

    Player(List<String> script, Source source, MalformedCalls malformedCalls) {
        this.script = new ArrayDeque<>(script);
        this.source = source;
        this.malformedCalls = malformedCalls;
    }

    static void print(List<TranscriptLine> lines) {
        lines.forEach(line -> System.out.println(line.plain()));
    }

    @Override
    public void start(Episode started, Chat opening) {
        JsonNode chat = Chats.tree(opening);
        episode = started;
        syntax = new TypedActions(chat.path(Chats.TOOLS));
        print(TranscriptLine.opening(chat));
        if (source == Source.STANDARD_INPUT) {
            System.err.println("Type one action a line; Ctrl-D ends the episode"
                    + (chat.path(Chats.TOOLS).isEmpty() ? "" : ". Call a tool as " + TypedActions.FORMS));
        }
    }

    @Override
    public Optional<Action> act(List<Observation> observations) {
        Optional<Action> action = script.isEmpty() && source == Source.EXPERT
                ? Objects.requireNonNull(episode).expertAction()
                : typed().map(text ->
                        malformedCalls.applied(Objects.requireNonNull(syntax).parse(text), text));
        action.map(TranscriptLine::action).ifPresent(Player::print);
        return action;
    }

    private Optional<String> typed() {
        try {
            return Optional.ofNullable(source == Source.STANDARD_INPUT ? input.readLine() : script.poll());
        } catch (CharacterCodingException e) {
            throw RunException.input("Cannot read standard input: it is not UTF-8 (set the terminal to UTF-8)");
        } catch (IOException e) {
            throw RunException.input("Cannot read standard input: %s", String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void observe(Trajectory.Turn turn) {
        print(TranscriptLine.outcome(turn));
    }
}
