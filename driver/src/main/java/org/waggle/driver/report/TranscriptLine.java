package org.waggle.driver.report;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Action;
import org.waggle.common.data.Observation;
import org.waggle.common.data.ToolCall;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.common.storage.Json;

/**
 * One entry of an episode's transcript, as the command line and the report show it.
 *
 * @param label who or what it comes from
 * @param text may have several lines
 */
public record TranscriptLine(Kind kind, String label, String text) {
    private static final MathContext DIGITS = new MathContext(4);

    /** The kinds of lines, each with its own style in the report. */
    public enum Kind {
        /** A tool's schema. */
        SCHEMA,
        /** One of the episode's initial messages, or an observation from the environment. */
        INPUT,
        /** The policy's text or tool call. */
        ACTION,
        /** A tool's error, a malformed call or a failed episode. */
        ERROR,
        /** Rewards, or the reason why the episode ended. */
        NOTE
    }

    /** Returns the tool schemas and the first messages. */
    public static List<TranscriptLine> opening(JsonNode chat) {
        return Stream.concat(
                        Json.elements(chat.path(Chats.TOOLS))
                                .map(Chats::function)
                                .map(tool -> new TranscriptLine(
                                        Kind.SCHEMA,
                                        "schema " + tool.path("name").asText(),
                                        tool.toString())),
                        Json.elements(chat.path(Chats.MESSAGES))
                                .map(message -> new TranscriptLine(
                                        Kind.INPUT, message.path(Chats.ROLE).asText(), PromptText.content(message))))
                .toList();
    }

    /** Returns a turn's text and calls. */
    public static List<TranscriptLine> action(Action action) {
        List<TranscriptLine> lines = new ArrayList<>();
        if (!action.text().isBlank() || action.calls().isEmpty()) {
            lines.add(new TranscriptLine(Kind.ACTION, "assistant", action.text()));
        }
        action.calls().forEach(call -> lines.add(of(call)));
        return lines;
    }

    private static TranscriptLine of(ToolCall call) {
        return call.error().isEmpty()
                ? new TranscriptLine(Kind.ACTION, "call", call.name() + " " + call.arguments())
                : new TranscriptLine(Kind.ERROR, "malformed call", call.error());
    }

    /** Returns a turn's observations and rewards. */
    public static List<TranscriptLine> outcome(Trajectory.Turn turn) {
        return Stream.concat(turn.observations().stream().map(TranscriptLine::of), of("turn reward", turn.rewards()))
                .toList();
    }

    private static TranscriptLine of(Observation observation) {
        String label = (observation.role() + " " + observation.name()).strip();
        return observation.failed()
                ? new TranscriptLine(Kind.ERROR, label + " (error)", observation.content())
                : new TranscriptLine(Kind.INPUT, label, observation.content());
    }

    private static Stream<TranscriptLine> of(String label, Map<String, Double> rewards) {
        String text = new TreeMap<>(rewards)
                .entrySet().stream()
                        .map(reward -> reward.getKey() + " " + number(reward.getValue()))
                        .collect(Collectors.joining(", "));
        return rewards.isEmpty() ? Stream.empty() : Stream.of(new TranscriptLine(Kind.NOTE, label, text));
    }

    private static String number(double value) {
        return BigDecimal.valueOf(value).round(DIGITS).stripTrailingZeros().toPlainString();
    }

    /** Returns the final rewards and the end reason, without the message of a failure. */
    public static List<TranscriptLine> end(Trajectory episode) {
        int turns = episode.turns().size();
        TranscriptLine end = new TranscriptLine(
                episode.end() == Trajectory.End.FAILED ? Kind.ERROR : Kind.NOTE,
                "end",
                "%s after %d turn%s".formatted(episode.end(), turns, turns == 1 ? "" : "s"));
        return Stream.concat(of("final reward", episode.rewards()), Stream.of(end))
                .toList();
    }

    /** Returns the transcript lines that follow the episode's tool schemas and first messages. */
    public static List<TranscriptLine> afterOpening(Trajectory episode) {
        List<TranscriptLine> lines = new ArrayList<>();
        for (Trajectory.Turn turn : episode.turns()) {
            lines.addAll(action(turn.action()));
            lines.addAll(outcome(turn));
        }
        lines.addAll(end(episode));
        return lines;
    }

    /**
     * Formats this entry for a terminal. Continuation lines are indented, so that they cannot be mistaken for another
     * entry.
     */
    public String plain() {
        return label + ": " + text.replace("\n", "\n  ");
    }
}
