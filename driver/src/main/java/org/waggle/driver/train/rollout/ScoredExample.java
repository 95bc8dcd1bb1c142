package org.waggle.driver.train.rollout;

import java.io.Serializable;
import java.util.List;
import java.util.stream.Collectors;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.driver.dataset.schema.Quote;
import org.waggle.driver.observe.metrics.NumberText;

/** Two lines that show a completion as the rewards received it: its scores, and its text. */
record ScoredExample(String scores, String text) implements Serializable {
    private static final int TEXT_EDGE = 150;
    private static final int ANSWER_EDGE = 40;

    /** Describes the completion at a list position in the group. */
    static ScoredExample of(ScoredGroup scored, int place) {
        Completion completion = scored.group().completions().get(place);
        String channels = scored.channels().entrySet().stream()
                .map(channel ->
                        channel.getKey() + " " + shown(channel.getValue().values()[place]))
                .collect(Collectors.joining(", "));
        String answer = scored.group().problem().answer();
        String total = "reward " + shown(scored.rewards()[place]);
        return new ScoredExample(
                "%s, %s%s%s"
                        .formatted(
                                channels.equals(total) ? total : "%s (%s)".formatted(total, channels),
                                ending(completion),
                                completion.endsInReasoning() ? " inside its reasoning" : "",
                                answer.isEmpty() ? "" : ", ground truth \"" + Quote.ends(answer, ANSWER_EDGE) + "\""),
                Quote.ends(completion.text(), TEXT_EDGE));
    }

    private static String shown(double score) {
        return Double.isNaN(score) ? "none" : NumberText.compact(score);
    }

    private static String ending(Completion completion) {
        return switch (completion.stop()) {
            case END_OF_SEQUENCE -> "ended with EOS";
            case STOP_STRING -> "ended at a stop string";
            case LENGTH -> "truncated";
        };
    }

    List<String> lines(String label) {
        return List.of("  %s: %s".formatted(label, scores), "    \"" + text + "\"");
    }
}
