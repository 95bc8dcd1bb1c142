package org.waggle.common.data;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.waggle.common.failure.RunException;

/**
 * The completions of one problem, which are scored together: the unit of GRPO, shuffles and rollout sharing.
 *
 * @param id its id in the run
 * @param problem the problem
 * @param promptTokens the prompt, encoded by the sampling policy's tokenizer, [prompt tokens]
 * @param policyVersion number of updates applied to the sampling policy
 * @param settings sampling parameters
 * @param completions ordered by sample index
 */
public record Group(
        GroupId id,
        Problem problem,
        int[] promptTokens,
        long policyVersion,
        SamplingSettings settings,
        List<Completion> completions) {

    public Group {
        completions = List.copyOf(completions);
    }

    /** Number of completions. */
    public int size() {
        return completions.size();
    }

    /**
     * Returns the list position of the completion with a sample index. The two can differ when sampling takes several
     * rounds.
     *
     * @throws RunException if the group has no such sample
     */
    public int place(int sample) {
        for (int place = 0; place < completions.size(); place++) {
            if (completions.get(place).sample() == sample) {
                return place;
            }
        }
        throw RunException.input(
                "Invalid sample: %d (must be one of the %d samples of group %s)", sample, completions.size(), id);
    }

    /**
     * Merges parts of one group. Their prompts may differ, as the first messages of episodes can. The prompts' common
     * prefix then becomes the group's prompt, and the rest of each prompt is prepended to its completions as masked
     * tokens.
     */
    public static Group concat(List<Group> parts) {
        int[] first = parts.get(0).promptTokens;
        int common = parts.stream()
                .mapToInt(part -> Arrays.mismatch(first, part.promptTokens))
                .filter(index -> index >= 0)
                .min()
                .orElse(first.length);
        List<Completion> completions = new ArrayList<>();
        for (Group part : parts) {
            int[] rest = Arrays.copyOfRange(part.promptTokens, common, part.promptTokens.length);
            part.completions.forEach(each -> completions.add(rest.length == 0 ? each : each.after(rest)));
        }
        return parts.get(0).with(Arrays.copyOf(first, common), completions);
    }

    /** Returns a copy with other prompt tokens and completions. */
    public Group with(int[] prompt, List<Completion> others) {
        return new Group(id, problem, prompt, policyVersion, settings, others);
    }

    /** The same group with other completions. */
    public Group with(List<Completion> others) {
        return with(promptTokens, others);
    }

    /** Returns the total size of the completions' attachments in bytes. */
    public long attachedBytes() {
        return completions.stream()
                .mapToLong(completion -> Attachment.size(completion.attachments()))
                .sum();
    }
}
