package org.waggle.common.swarm;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.hadoop.fs.FileStatus;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.fs.permission.FsPermission;
import org.waggle.common.data.RejectedException;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Storage;

/** Writes a node's files to the swarm's folder, and deletes expired ones. */
final class Publisher {
    /**
     * Age at which any peer may delete a time bucket's folder. It exceeds the maximum group age that any recipe can
     * accept.
     */
    private static final long EXPIRED_MILLIS = 2 * 86_400_000L;

    private static final int ROUNDS_BETWEEN_CLEANINGS = 64;
    /** World-writable with the sticky bit, so users can delete only their own files. */
    private static final FsPermission SHARED = new FsPermission((short) 01777);

    private final Storage storage;
    private final Path swarm;
    private final SwarmRules rules;
    private final Member member;
    private final Deque<OfferName> own = new ArrayDeque<>();
    private int roundsToCleaning;

    Publisher(Storage storage, Path swarm, SwarmRules rules, Member member) {
        this.storage = storage;
        this.swarm = swarm;
        this.rules = rules;
        this.member = member;
    }

    /** A round's encoded file, ready to write. */
    record Batch(OfferName name, byte[] bytes) {}

    /** Registers previously published files for deletion when they expire. */
    void remember(List<OfferName> files, long nowMillis) {
        files.stream()
                .filter(name -> nowMillis - name.createdMillis() < EXPIRED_MILLIS)
                .forEach(own::add);
    }

    /**
     * Encodes a round's groups, dropping any that a receiver with the same limits would reject.
     *
     * @param createdMillis publication time
     * @return empty if no group is left
     */
    Optional<Batch> batch(int round, List<SharedGroup> groups, long createdMillis) {
        List<SharedGroup> some = groups.stream()
                .filter(this::isAcceptable)
                .limit(rules.limits().groups())
                .toList();
        byte[] bytes = bytes(round, some, createdMillis);
        while (bytes.length > rules.limits().fileBytes() && !some.isEmpty()) {
            some = some.subList(0, some.size() / 2);
            bytes = bytes(round, some, createdMillis);
        }
        return some.isEmpty()
                ? Optional.empty()
                : Optional.of(new Batch(
                        header(round, some, createdMillis)
                                .name(member.identity().key()),
                        bytes));
    }

    /** Publishes a file. */
    void put(Batch batch) {
        Path file = batch.name().path(swarm);
        own.add(batch.name());
        makeFolders(file.getParent());
        storage.putOnce(file, batch.bytes());
    }

    /** Rewrites a file that a crash left missing or truncated, unless it is too stale for peers to draw. */
    void complete(Batch batch, long nowMillis) {
        Path file = batch.name().path(swarm);
        boolean isDrawn = nowMillis - batch.name().createdMillis() <= 1000L * rules.stalenessSeconds();
        if (isDrawn && storage.length(file) < batch.bytes().length) {
            makeFolders(file.getParent());
            storage.replace(file, batch.bytes());
        }
    }

    /**
     * Deletes this node's expired files. Periodically, it also deletes the folders of time buckets that are more than
     * two days old.
     */
    void clean(long nowMillis) {
        long expired = nowMillis
                - 2000L * rules.stalenessSeconds()
                - 1000L * rules.limits().clockSeconds();
        while (!own.isEmpty() && own.getFirst().createdMillis() < expired) {
            discard(own.removeFirst().path(swarm));
        }
        if (roundsToCleaning-- <= 0 && !own.isEmpty()) {
            roundsToCleaning = ROUNDS_BETWEEN_CLEANINGS;
            // Cap at the store's time: a fast local clock would delete buckets still in use.
            writtenMillis(own.getLast()).ifPresent(written -> cleanBuckets(Math.min(nowMillis, written)));
        }
    }

    private void cleanBuckets(long nowMillis) {
        long oldest = (nowMillis - EXPIRED_MILLIS) / OfferName.BUCKET_MILLIS;
        try {
            storage.listSome(swarm, SwarmFiles.MAX_NAMES).stream()
                    .map(FileStatus::getPath)
                    .filter(bucket -> bucket.getName().matches("\\d{1,12}"))
                    .filter(bucket -> Long.parseLong(bucket.getName()) < oldest)
                    .forEach(this::discard);
        } catch (RunException e) {
            // The listing failed; the next cleanup retries.
        }
    }

    private void discard(Path path) {
        try {
            storage.delete(path);
        } catch (RunException e) {
            // Not permitted, or a transient failure. Some peer deletes the bucket in two days.
        }
    }

    /** Returns a clock skew warning if the store's timestamp of a newly published file is far from local time. */
    Optional<String> clock(OfferName file) {
        OptionalLong written = writtenMillis(file);
        boolean isOff = written.isPresent()
                && Math.abs(written.getAsLong() - file.createdMillis())
                        > 1000L * rules.limits().clockSeconds();
        return isOff
                ? Optional.of(
                        "Clock skew: this machine's time is %s, but %s reports %s; peers will reject this job's rollouts"
                                .formatted(
                                        Instant.ofEpochMilli(file.createdMillis()),
                                        swarm,
                                        Instant.ofEpochMilli(written.getAsLong())))
                : Optional.empty();
    }

    private OptionalLong writtenMillis(OfferName file) {
        try {
            return storage.writtenMillis(file.path(swarm));
        } catch (RunException e) {
            // A later cleanup reads the time from a newer file.
            return OptionalLong.empty();
        }
    }

    private boolean isAcceptable(SharedGroup group) {
        try {
            new TextCheck(rules.limits(), false).require(group);
            return true;
        } catch (RejectedException e) {
            return false;
        }
    }

    private byte[] bytes(int round, List<SharedGroup> groups, long nowMillis) {
        return BatchFile.write(member.identity(), header(round, groups, nowMillis), groups);
    }

    private BatchHeader header(int round, List<SharedGroup> groups, long nowMillis) {
        PeerKey key = member.identity().key();
        return new BatchHeader(
                rules.swarm(),
                member.run(),
                member.node(),
                round,
                member.model(),
                groups.isEmpty() ? 0 : groups.get(0).policyVersion(),
                member.task(),
                member.verifier(),
                nowMillis,
                groups.stream().map(group -> GroupHash.id(key, group)).toList());
    }

    /** Creates the swarm's folder, writable by all, unless it exists. */
    void makeSwarm() {
        makeFolders(swarm);
    }

    /**
     * Creates a folder and its missing parents, writable by all users. The permissions of the top-level folder, which
     * holds all swarms, stay unchanged.
     */
    private void makeFolders(Path folder) {
        if (!folder.equals(swarm.getParent().getParent()) && !storage.exists(folder)) {
            makeFolders(folder.getParent());
            storage.makeFolder(folder);
            open(folder);
        }
    }

    private void open(Path folder) {
        try {
            storage.setPermission(folder, SHARED);
        } catch (RunException e) {
            // Another user created it concurrently and set its permissions.
        }
    }
}
