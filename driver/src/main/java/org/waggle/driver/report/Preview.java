package org.waggle.driver.report;

import java.util.List;
import java.util.Optional;
import org.waggle.common.episode.Trajectory;

/**
 * Greedy completions of a few held-out prompts at one point of a run, as stored in {@code previews/}.
 *
 * @param step number of finished steps
 * @param model name of the model, or of a swarm's first node
 * @param phase the phase that has just ended; empty before the model's first step
 * @param rows one for each prompt
 */
public record Preview(int step, String model, String phase, List<Row> rows) {
    public Preview {
        rows = List.copyOf(rows);
    }

    /**
     * One prompt with its completion.
     *
     * @param index position of the problem in the held-out split
     * @param prompt the text, or all turns of a chat
     * @param images the prompt's: their paths in the run folder or, once read for the report, data URIs
     * @param answer the ground truth; may be empty
     * @param truncated whether the completion reached the token limit
     * @param episode the transcript as JSON; empty for a single turn
     * @param output as a data URI; empty for text
     */
    public record Row(
            int index,
            String prompt,
            List<String> images,
            String answer,
            String completion,
            boolean truncated,
            String episode,
            String output) {
        Optional<Trajectory> trajectory() {
            return episode.isEmpty() ? Optional.empty() : Optional.of(Trajectory.parse(episode));
        }
    }
}
