package org.waggle.common.data;

import java.io.Serializable;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.failure.RunException;

/**
 * One problem of a task: a prompt, and the data that rewards need to score its completions.
 *
 * @param id identifies the problem within its task; equal for equal questions
 * @param prompt the prompt as text; if there is a chat, it is used only for display and by rewards
 * @param chat the conversation that the policy continues instead; {@link Chat#NONE} for a text prompt
 * @param answer ground truth, empty if there is none
 * @param extra other columns for the rewards, sorted by name
 */
public record Problem(String id, String prompt, Chat chat, String answer, Map<String, String> extra)
        implements Serializable {
    /** Copies and sorts {@code extra}, so that it is immutable and iterates deterministically. */
    public Problem {
        extra = Collections.unmodifiableMap(new TreeMap<>(extra));
    }

    /** A problem without a chat. */
    public Problem(String id, String prompt, String answer, Map<String, String> extra) {
        this(id, prompt, Chat.NONE, answer, extra);
    }

    /**
     * Returns the ground truth for a reward that requires it.
     *
     * @param reward the reward's name, for the error message
     * @throws RunException if it is blank, since at most an empty completion would match
     */
    public String answerFor(String reward) {
        if (answer.isBlank()) {
            throw RunException.input(
                    "Missing value: answer of problem %s (the reward %s needs the ground truth; set its"
                            + " column in task.columns)",
                    id, reward);
        }
        return answer;
    }
}
