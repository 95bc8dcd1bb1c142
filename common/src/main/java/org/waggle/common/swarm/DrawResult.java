package org.waggle.common.swarm;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.hadoop.fs.Path;
import org.waggle.common.arrow.SharedGroupCodec;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.storage.Storage;

/**
 * The result of drawing groups from peers.
 *
 * @param groups the valid groups, in draw order
 * @param refused the rejected files and groups
 * @param cost the I/O performed
 */
public record DrawResult(List<Taken> groups, List<Refused> refused, Cost cost) {
    /** An empty draw. */
    public static final DrawResult NONE = new DrawResult(List.of(), List.of(), new Cost(0, 0, 0, 0));

    public DrawResult {
        groups = List.copyOf(groups);
        refused = List.copyOf(refused);
    }

    /**
     * A peer's group that passed validation.
     *
     * @param group its content; {@code sender} names a node of the peer
     */
    public record Taken(Source source, SharedGroup group) {}

    /**
     * The origin of a group.
     *
     * @param peer fingerprint of its signer
     * @param index index in the file, from 0
     * @param id the group's id
     * @param content 64-bit hash of its content, without its sender
     */
    public record Source(String file, String peer, int index, String id, long content) {}

    /**
     * A rejected file or group.
     *
     * @param peer fingerprint of its signer; empty if the signer is not verified
     * @param index index of the group in the file, or -1 for the whole file
     * @param detail a human-readable explanation
     */
    public record Refused(String file, String peer, int index, Rejection reason, String detail) {}

    /**
     * The I/O cost of a draw.
     *
     * @param listings folders listed
     * @param names entries in those listings
     * @param files files read
     * @param bytes bytes read
     */
    public record Cost(int listings, int names, int files, long bytes) {
        Cost plus(Cost other) {
            return new Cost(listings + other.listings, names + other.names, files + other.files, bytes + other.bytes);
        }
    }

    /**
     * How a node used the drawn groups.
     *
     * @param looked number of leading groups that it examined
     * @param unusable examined groups that it could not convert for its own policy, by index
     * @param trained indices of the groups that it trains on
     * @param reward mean reward of its own completions in the round
     */
    public record Use(int looked, SortedMap<Integer, Rejection> unusable, List<Integer> trained, double reward) {
        public Use {
            unusable = new TreeMap<>(unusable);
            trained = List.copyOf(trained);
        }

        /** Returns the usage record of a node that trains on all {@code looked} groups that it examined. */
        static Use all(int looked, double reward) {
            return new Use(
                    looked, new TreeMap<>(), IntStream.range(0, looked).boxed().toList(), reward);
        }
    }

    /**
     * A summary of a round's draw, without the groups' content.
     *
     * @param taken the groups that the node examined, in order
     * @param refused the files and groups that failed validation
     */
    record Receipt(List<Source> taken, List<Refused> refused, Use use, Cost cost) {
        Receipt {
            taken = List.copyOf(taken);
            refused = List.copyOf(refused);
        }

        /** Counts rejections by reason, including unusable groups. */
        SortedMap<Rejection, Integer> rejected() {
            SortedMap<Rejection, Integer> counts = new TreeMap<>();
            refused.forEach(one -> counts.merge(one.reason(), 1, Integer::sum));
            use.unusable().values().forEach(reason -> counts.merge(reason, 1, Integer::sum));
            return counts;
        }
    }

    /**
     * Returns the summary of this draw for the log. Of the valid groups, it lists only those that the node examined.
     */
    Receipt receipt(Use use) {
        return new Receipt(
                groups.subList(0, use.looked()).stream().map(Taken::source).toList(), refused, use, cost);
    }

    /**
     * Stores the examined groups for the run's draw log.
     *
     * @param file {@link DrawRecord#texts}
     * @param looked number of leading groups to store
     */
    void keep(Storage storage, Path file, int looked) {
        if (looked > 0) {
            storage.replace(
                    file,
                    SharedGroupCodec.encode(groups.subList(0, looked).stream()
                                    .map(Taken::group)
                                    .toList())
                            .ipc());
        }
    }
}
