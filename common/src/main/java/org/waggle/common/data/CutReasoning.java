package org.waggle.common.data;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.failure.RunException;

/**
 * Counts the completions that reached the token limit inside their reasoning. Verifiers score those 0 whatever the
 * model can do, so a score says little if they are many, and training would only teach brevity.
 *
 * @param cut the number of such completions
 * @param all the number of all completions
 */
public record CutReasoning(int cut, int all) implements Serializable {
    /** The count of no completions. */
    public static final CutReasoning NONE = new CutReasoning(0, 0);

    /** Counts the completions of a group. */
    public static CutReasoning of(Group group) {
        List<Completion> completions = group.completions();
        long cut = completions.stream()
                .filter(each -> each.stop() == StopReason.LENGTH && each.endsInReasoning())
                .count();
        return new CutReasoning((int) cut, completions.size());
    }

    /** Returns the sum of two counts. */
    public CutReasoning plus(CutReasoning other) {
        return new CutReasoning(cut + other.cut, all + other.all);
    }

    /**
     * Fails if more than a share of the completions was cut off.
     *
     * @param work what cannot be done, such as {@code evaluate}
     * @param limit the name of the setting to raise
     * @param tokens that setting's value
     */
    public void requireAtMost(double share, String work, String limit, int tokens) {
        if (cut > share * all) {
            throw RunException.input(
                    "Cannot %s: %d of %d completions were cut off inside their reasoning, so they have no answer (raise"
                            + " %s above its default of %d, or state that value to accept this)",
                    work, cut, all, limit, tokens);
        }
    }
}
