package org.waggle.common.swarm;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Seed;

/**
 * One scan of a swarm's folder. It visits slots (hash subfolders of a time bucket) in a seeded order, and takes all
 * files of each until it has enough offers.
 *
 * <p>All slots in the time window are equally likely, and a file's slot is a hash of its name. Files thus have equal
 * chances unless their names are crafted, and a crowded slot still gets only one visit. A visit lists the slot and any
 * parent not yet listed. A scan stops after {@link #MAX_LISTINGS} listings, even if slots remain.
 */
final class FolderWalk {
    private static final int SLOTS = OfferName.DIGITS * OfferName.DIGITS;
    private static final int MAX_LISTINGS = 512;

    private final SwarmFiles files;
    private final Map<String, Children> folders = new HashMap<>();
    private final long oldestMillis;
    private final long newestMillis;
    private final int maxGroups;
    private int listings;
    private int names;

    FolderWalk(SwarmFiles files, SwarmRules rules, long nowMillis) {
        this.files = files;
        this.maxGroups = rules.limits().groups();
        this.oldestMillis = nowMillis - 1000L * rules.stalenessSeconds();
        this.newestMillis = nowMillis + 1000L * rules.limits().clockSeconds();
    }

    /**
     * Returns offers in a seeded uniform order.
     *
     * @param wanted filters the offers
     * @param enough number of matching offers that ends the scan; the current slot is always finished
     */
    List<Offer> offers(Seed seed, Predicate<Offer> wanted, int enough) {
        long firstBucket = oldestMillis / OfferName.BUCKET_MILLIS;
        int buckets = (int) (newestMillis / OfferName.BUCKET_MILLIS - firstBucket) + 1;
        SeededOrder order = new SeededOrder(buckets * SLOTS, seed.at("slots"));
        List<Offer> offers = new ArrayList<>();
        while (order.hasNext() && offers.size() < enough && listings < MAX_LISTINGS) {
            int index = order.next();
            offers.addAll(slot(firstBucket + index / SLOTS, index % SLOTS, wanted));
        }
        return shuffled(offers, seed.at("offers"));
    }

    /** Returns the number of folder listings that this scan has made. */
    int listings() {
        return listings;
    }

    /** Returns the number of entries listed so far. */
    int names() {
        return names;
    }

    private List<Offer> slot(long bucket, int slot, Predicate<Offer> wanted) {
        String first = Long.toString(bucket);
        if (!has("", first)) {
            return List.of();
        }
        String second = OfferName.digit(slot / OfferName.DIGITS);
        String third = OfferName.digit(slot % OfferName.DIGITS);
        if (!has(first, second) || !has(first + "/" + second, third)) {
            return List.of();
        }
        Path folder = new Path(files.root(), first + "/" + second + "/" + third);
        List<Offer> offers = new ArrayList<>();
        for (FileStatus status : list(folder)) {
            if (!status.isFile() || status.getLen() == 0) {
                // Skip pipes and files that are still being written.
                continue;
            }
            OfferName.parse(status.getPath().getName())
                    .filter(name -> name.bucket() == bucket && name.slot() == slot)
                    .filter(this::isCurrent)
                    .ifPresent(name ->
                            offers(folder, name, status.getLen()).filter(wanted).forEach(offers::add));
        }
        return List.copyOf(offers);
    }

    /**
     * Returns one offer per group of a file, up to the group limit. A file that claims more groups is rejected when it
     * is read.
     */
    private Stream<Offer> offers(Path folder, OfferName name, long bytes) {
        String file = new Path(folder, name.text()).toString();
        return IntStream.range(0, Math.min(name.groups(), maxGroups))
                .mapToObj(index -> new Offer(file, name, bytes, index));
    }

    private boolean isCurrent(OfferName name) {
        return name.createdMillis() >= oldestMillis && name.createdMillis() <= newestMillis;
    }

    /** A folder's entry names, and whether the listing is complete. */
    private record Children(Set<String> names, boolean isWhole) {}

    /**
     * Returns whether a folder, relative to the swarm's, may contain a child. Always true if its listing was truncated.
     */
    private boolean has(String folder, String child) {
        Children children = folders.computeIfAbsent(folder, this::children);
        return !children.isWhole() || children.names().contains(child);
    }

    private Children children(String folder) {
        List<FileStatus> found = list(folder.isEmpty() ? files.root() : new Path(files.root(), folder));
        Set<String> names = new HashSet<>();
        found.forEach(status -> names.add(status.getPath().getName()));
        return new Children(names, found.size() < SwarmFiles.MAX_NAMES);
    }

    private List<FileStatus> list(Path folder) {
        listings++;
        List<FileStatus> found = files.list(folder);
        names += found.size();
        return found;
    }

    private static List<Offer> shuffled(List<Offer> offers, Seed seed) {
        List<Offer> shuffled = new ArrayList<>(offers.size());
        // Slots are already in seeded order, but each slot's files are sorted by name.
        SeededOrder order = new SeededOrder(offers.size(), seed);
        while (order.hasNext()) {
            shuffled.add(offers.get(order.next()));
        }
        return shuffled;
    }
}
