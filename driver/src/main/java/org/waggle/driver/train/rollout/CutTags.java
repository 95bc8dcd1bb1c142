package org.waggle.driver.train.rollout;

import java.io.Serializable;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.waggle.common.data.Completion;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.StopReason;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;

/**
 * Finds closing tags that rewards miss because they are stop strings, which are cut from a completion's text.
 *
 * @param tags the stop strings that would have closed a tag in a group's completions
 * @param paid whether each channel gave any of the group's completions more than 0
 */
record CutTags(List<String> tags, Map<String, Boolean> paid) implements Serializable {
    /** Examines one group, given the phase's stop strings. */
    static CutTags in(ScoredGroup scored, List<String> stops) {
        return new CutTags(
                stops.stream()
                        .map(String::strip)
                        .filter(stop -> scored.group().completions().stream().anyMatch(each -> closes(stop, each)))
                        .toList(),
                scored.channels().entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey,
                                channel -> Arrays.stream(channel.getValue().values())
                                        .anyMatch(score -> score > 0))));
    }

    private static boolean closes(String stop, Completion completion) {
        return completion.stop() == StopReason.STOP_STRING
                && stop.startsWith("</")
                && completion.text().contains("<" + stop.substring(2));
    }

    /** Returns a warning if a tag was cut, and some channel paid no completion. The other channels cope without it. */
    static Optional<Warning> warning(List<CutTags> groups) {
        List<String> tags = groups.stream()
                .flatMap(group -> group.tags().stream())
                .distinct()
                .toList();
        List<String> unpaid = groups.stream()
                .flatMap(group -> group.paid().keySet().stream())
                .distinct()
                .filter(channel ->
                        groups.stream().noneMatch(group -> group.paid().getOrDefault(channel, false)))
                .sorted()
                .toList();
        return tags.isEmpty() || unpaid.isEmpty()
                ? Optional.empty()
                : Optional.of(WarningKind.CLOSING_TAG_CUT.of(
                        "the stop string %s is cut from completions before the rewards see them, and no completion scored above 0 on %s; if a reward needs the tag, remove it from the stop strings"
                                .formatted(String.join(", ", tags), String.join(", ", unpaid))));
    }
}
