package org.waggle.driver.report;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.common.data.Attachment;
import org.waggle.common.data.Chat;
import org.waggle.common.episode.Trajectory;
import org.waggle.driver.train.store.RolloutReader;
import org.waggle.driver.train.store.RolloutTable;
import org.waggle.driver.train.store.RunImages;
import org.waggle.driver.train.store.StoredSample;

/**
 * The completions of one training prompt.
 *
 * @param prompt the text, or all turns of a chat
 * @param images the prompt's, as {@link RunImages#shown} returns them
 * @param samples at least one, by falling reward
 * @param episodes their transcripts by sample index; empty for single turns
 * @param outputs by sample index; empty for text
 */
public record SampleGroup(
        String prompt,
        List<String> images,
        List<StoredSample> samples,
        Map<Integer, Trajectory> episodes,
        Map<Integer, Attachment> outputs) {
    public SampleGroup {
        samples = List.copyOf(samples);
    }

    /** Picks a group whose rewards differ, if there is one, from the first, middle or last stored step. */
    public static Optional<SampleGroup> pick(RolloutTable table) {
        List<Integer> steps = table.steps();
        RolloutReader reader = new RolloutReader(table);
        Stream<Integer> searched = steps.isEmpty()
                ? Stream.empty()
                : Stream.of(0, steps.size() / 2, steps.size() - 1).distinct().map(steps::get);
        return pick(searched.flatMap(step -> reader.samples(step, Integer.MAX_VALUE).stream()))
                .map(group -> {
                    StoredSample first = group.get(0);
                    Chat chat = reader.chat(first);
                    List<String> images = RunImages.paths(chat).stream()
                            .map(RunImages.of(table)::shown)
                            .toList();
                    return new SampleGroup(
                            PromptText.of(first.prompt(), chat),
                            images,
                            group,
                            reader.episodes(first),
                            reader.outputs(first));
                });
    }

    static Optional<List<StoredSample>> pick(Stream<StoredSample> samples) {
        Collection<List<StoredSample>> groups = samples.sorted(Comparator.comparingDouble(sample -> -sample.reward()))
                .collect(Collectors.groupingBy(StoredSample::group, TreeMap::new, Collectors.toList()))
                .values();
        return groups.stream()
                .filter(SampleGroup::isInformative)
                .findFirst()
                .or(() -> groups.stream().findFirst());
    }

    private static boolean isInformative(List<StoredSample> group) {
        return group.stream().anyMatch(StoredSample::isTrained)
                && group.stream()
                                .mapToDouble(StoredSample::reward)
                                .filter(Double::isFinite)
                                .distinct()
                                .count()
                        > 1;
    }
}
