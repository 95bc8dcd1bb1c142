package org.waggle.agents.eef;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Seed;
import org.waggle.common.episode.Chats;
import org.waggle.common.episode.Trajectory;
import org.waggle.executor.prompt.EpisodeFormat;

/**
 * Derives SFT data from a group of restarts, as entries of the rollouts table's {@code extra}. With z_i true if an
 * episode from state i succeeded:
 *
 * <ul>
 *   <li>If z_(i-1) is false and z_i true, the expert's turns between the two states are beneficial. They are trained on
 *       together with the policy's continuation, as a {@link #SOLUTION}. A success from the initial state is also a
 *       solution.
 *   <li>If z_(i-1) is true and an episode from state i fails, state i needs {@link #RECOVERY}. Any success from that
 *       state, in this or another round, is trained on without the expert's turns, as a {@link #CONTINUATION}.
 * </ul>
 *
 * All other expert turns stay in the context with weight 0. The two rules are one reading of the paper's selection.
 *
 * @param successes whether each restart succeeded
 * @param spacing number of turns between two states
 */
record Lessons(List<Restart> restarts, List<Boolean> successes, int spacing) {
    /** Key of a hash of the episode's start state, which identifies that state across training rounds. */
    static final String STATE = "eef_state";
    /** The expert's conversation, if it succeeded. */
    static final String EXPERT = "eef_expert";

    static final String SOLUTION = "eef_solution";
    static final String RECOVERY = "eef_recovery";
    static final String CONTINUATION = "eef_continuation";

    /**
     * Returns the entries for the rollouts table's {@code extra} column of one restarted episode, given its transcript.
     */
    Map<String, String> of(int index, Trajectory played) {
        Restart restart = restarts.get(index);
        int previous = restart.replayed() - spacing;
        Map<String, String> extra = new TreeMap<>();
        extra.put(
                STATE, Long.toHexString(new Seed(0).at(restart.opening().json()).bits()));
        if (restart.expertSucceeded() && index == 0) {
            extra.put(EXPERT, conversation(restart.expert(), restart.after(0)));
        }
        if (successes.get(index)) {
            extra.put(CONTINUATION, conversation(played, restart.after(restart.replayed())));
            if (previous < 0 || (isTried(previous) && !isSolved(previous))) {
                extra.put(SOLUTION, conversation(played, restart.after(Math.max(0, previous))));
            }
        } else if (isSolved(previous)) {
            extra.put(RECOVERY, "true");
        }
        return extra;
    }

    /**
     * Returns whether any restart began after {@code replayed} expert turns; false if all such episodes were dropped.
     */
    private boolean isTried(int replayed) {
        return restarts.stream().anyMatch(restart -> restart.replayed() == replayed);
    }

    private boolean isSolved(int replayed) {
        return IntStream.range(0, restarts.size())
                .anyMatch(i -> restarts.get(i).replayed() == replayed && successes.get(i));
    }

    /**
     * Returns a whole episode as a JSON dataset row. {@code masked} is a prefix of the conversation, whose assistant
     * turns get loss weight 0.
     */
    private static String conversation(Trajectory episode, ObjectNode masked) {
        ObjectNode variables =
                Chats.tree(EpisodeFormat.asOpening(new Chat(episode.opening().toString())));
        ArrayNode messages = variables.withArray(Chats.MESSAGES).addAll(episode.messages());
        for (int i = 0; i < masked.path(Chats.MESSAGES).size(); i++) {
            if (messages.get(i).path(Chats.ROLE).asText().equals("assistant")) {
                ((ObjectNode) messages.get(i)).put("weight", 0);
            }
        }
        ObjectNode row = variables.objectNode();
        row.set(Chats.MESSAGES, variables.remove(Chats.MESSAGES));
        row.set(Chats.TOOLS, variables.remove(Chats.TOOLS));
        return row.set("chat_template_kwargs", variables).toString();
    }
}
