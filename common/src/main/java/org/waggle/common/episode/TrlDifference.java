package org.waggle.common.episode;

import java.util.Locale;

/**
 * An event in an episode that TRL's {@code GRPOTrainer} handles differently. The event's metric is 1 in steps where it
 * occurs and absent otherwise, and the run prints a hint about it.
 */
public enum TrlDifference {
    /** A reward function read reasoning as part of a message's content. */
    REASONING("a reward function receives the model's reasoning as part of content, where TRL moves it to"
            + " reasoning_content, so it may reward what is only considered; set rewards.NAME.messages: trl"),
    /** A tool returned a list, which a reward function received as text. TRL passes the list itself. */
    LIST_RESULTS("a tool returns a list, which a reward function receives as text, where TRL passes the list itself;"
            + " for lists of up to a million values and characters, set rewards.NAME.messages: trl"),
    /** A turn called an async tool before a synchronous one. */
    CALL_ORDER("a turn calls an async tool before a synchronous one, and they run in that order, where TRL runs and"
            + " reports async calls last; set environment.async-calls: last"),
    /** A tool changed a variable that each worker process has a copy of. */
    MODULE_STATE("a tool changes a global variable, of which each worker process has its own copy, where TRL has one"
            + " process; unless it is a cache, keep the state in an environment class, or set environment.workers: 1"),
    /** The episode went on after a call that could not be parsed. */
    MALFORMED_CALLS("a turn has a malformed tool call and observes an error, where TRL ends the episode; set"
            + " episodes.malformed-calls: end"),
    /** The policy was still calling tools in its last turn. */
    MAX_TURNS("an episode is still calling tools when it reaches episodes.max-turns, where TRL has no limit by default;"
            + " raise episodes.max-turns, or set max_tool_calling_iterations");

    private final String hint;

    TrlDifference(String hint) {
        this.hint = hint;
    }

    /** Returns the name of the metric that records this event. */
    public String metric() {
        return "differs_from_trl/" + name().toLowerCase(Locale.ROOT);
    }

    /** Returns what happened and how to get TRL's behavior, in one line. */
    public String hint() {
        return hint;
    }
}
