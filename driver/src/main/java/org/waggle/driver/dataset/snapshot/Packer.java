package org.waggle.driver.dataset.snapshot;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.common.data.Problem;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Truncation;

/**
 * Packs rows into examples, as TRL's {@code pack_dataset} does. Best-fit decreasing is from arXiv:2404.10830.
 *
 * @param strategy any but {@link Packing#NONE}
 * @param packTokens the capacity of a pack
 * @param sequenceTokens the longest sequence, at most the capacity
 */
record Packer(Packing strategy, int packTokens, int sequenceTokens) implements Serializable {

    /** The number of consecutive rows that are packed together, equal to the batch size of {@code Dataset.map}. */
    static final int WINDOW = 1000;

    /** Returns one problem for each pack of tokenized rows. Sequences without a trained token are left out. */
    List<Problem> packed(List<Problem> rows) {
        List<MaskedTokens> sequences = rows.stream()
                .flatMap(row -> MaskedTokens.storedIn(row).stream())
                .toList();
        Stream<List<MaskedTokens>> packs = strategy == Packing.WRAPPED
                ? pieces(MaskedTokens.joined(sequences)).map(List::of)
                : bestFit(sequences.stream().flatMap(this::pieces)).stream();
        // Hints about the chat template need a conversation. Copies of a long document would only take room.
        Problem first = rows.get(0);
        Problem sample = new LengthLimit(Truncation.KEEP_START, sequenceTokens)
                .storedIn(
                        first.chat().isEmpty()
                                ? new Problem(
                                        first.id(),
                                        "",
                                        "",
                                        Map.of(ReservedExtra.TRAINED, ReservedExtra.VERBATIM, RowTask.COMPLETION, ""))
                                : first);
        return packs.map(pack -> pack.stream().filter(MaskedTokens::isTrained).toList())
                .filter(pack -> !pack.isEmpty())
                .map(pack -> MaskedTokens.store(pack, sample))
                .toList();
    }

    private Stream<MaskedTokens> pieces(MaskedTokens sequence) {
        return IntStream.iterate(0, from -> from < sequence.length(), from -> from + sequenceTokens)
                .mapToObj(from -> sequence.slice(from, Math.min(sequence.length(), from + sequenceTokens)));
    }

    /** Packs by best fit. Among packs with equal free space, the one that has waited longest wins. */
    private List<List<MaskedTokens>> bestFit(Stream<MaskedTokens> sequences) {
        List<List<MaskedTokens>> packs = new ArrayList<>();
        TreeSet<Room> open = new TreeSet<>(Comparator.comparingInt(Room::tokens).thenComparingInt(Room::since));
        List<MaskedTokens> sorted = sequences
                .sorted(Comparator.comparingInt(MaskedTokens::length).reversed())
                .toList();
        for (int i = 0; i < sorted.size(); i++) {
            MaskedTokens sequence = sorted.get(i);
            Room room = open.tailSet(new Room(sequence.length(), 0, 0), true).pollFirst();
            if (room == null) {
                room = new Room(packTokens, i, packs.size());
                packs.add(new ArrayList<>());
            }
            packs.get(room.pack()).add(sequence);
            open.add(new Room(room.tokens() - sequence.length(), i, room.pack()));
        }
        return packs;
    }

    private record Room(int tokens, int since, int pack) {}
}
