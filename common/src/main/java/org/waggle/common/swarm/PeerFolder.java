package org.waggle.common.swarm;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Rejection;
import org.waggle.common.data.Seed;
import org.waggle.common.data.SharedGroup;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.Task;
import org.waggle.common.storage.Storage;

/**
 * Exchanges groups with other jobs through a shared folder on any Hadoop file system. Nodes never wait for each other,
 * and a temporary outage is only logged. No peer's behavior causes an exception.
 */
public final class PeerFolder implements AutoCloseable {
    /**
     * The version of the shared folder's directory structure. It is part of every path, so that future versions use
     * separate folders.
     */
    static final String LAYOUT = "v1";

    /** Minimum number of peer groups that a folder scan looks for, so that a small swarm is scanned completely. */
    private static final int MIN_OFFERS = 64;

    private final Storage storage;
    private final SwarmRules rules;
    private final Member member;
    private final BatchValidator validator;
    private final InstantSource clock;
    private final SwarmFiles files;
    private final Publisher publisher;
    private final DrawRecord record;
    private final Optional<DrawRecord> replayed;
    private final Quarantine quarantine;
    private final List<String> notices = new ArrayList<>();
    private final PeerHistory history;
    private boolean isClockChecked;

    private PeerFolder(
            Storage storage,
            SwarmRules rules,
            Member member,
            Map<String, List<Task>> tasks,
            Path exchange,
            InstantSource clock) {
        this.storage = storage;
        this.rules = rules;
        this.member = member;
        this.clock = clock;
        this.validator =
                new BatchValidator(rules, Trust.of(rules.trust(), storage).and(member.peer()), tasks);
        this.files =
                new SwarmFiles(storage, new Path(new Path(storage.qualified(rules.path()), rules.swarm()), LAYOUT));
        this.publisher = new Publisher(storage, files.root(), rules, member);
        this.record = DrawRecord.open(storage, exchange, member.node());
        this.replayed = rules.replay().isEmpty()
                ? Optional.empty()
                : Optional.of(DrawRecord.read(
                        storage, new Path(storage.qualified(rules.replay()), exchange.getName()), member.node()));
        this.quarantine = new Quarantine(files, new Path(exchange, "quarantine"), rules.limits());
        this.history = new PeerHistory(new Reputations(rules.mute(), member.peer()));
    }

    /**
     * Joins a swarm.
     *
     * @param rules the recipe's swarm settings
     * @param tasks the receiver's tasks by recipe name; groups of other tasks are rejected
     * @param exchange folder of the run's draw log: {@link org.waggle.common.checkpoint.RunFolder#exchange}
     * @throws RunException if the folder is not writable, or a file named in the recipe is unreadable
     */
    public static PeerFolder open(
            Storage storage,
            SwarmRules rules,
            Member member,
            Map<String, List<Task>> tasks,
            Path exchange,
            InstantSource clock) {
        PeerFolder folder = new PeerFolder(storage, rules, member, tasks, exchange, clock);
        if (folder.replayed.isEmpty()) {
            folder.publisher.makeSwarm();
        }
        folder.publisher.remember(folder.record.published(), clock.millis());
        return folder;
    }

    /**
     * Restores the seen groups and peer reputations from the draw log when resuming.
     *
     * @param finished the last round that will not be repeated, 0 for none
     * @return this folder
     */
    public PeerFolder after(int finished) {
        record.receipts(finished).forEach((round, receipt) -> history.add(round, receipt, line -> {}));
        return this;
    }

    /**
     * Publishes a round's groups only once, even if the round is repeated.
     *
     * @param round step of the run, from 1
     * @param groups the node's own rollouts, all from one policy version
     * @return lines for the log
     */
    public List<String> publish(int round, List<SharedGroup> groups) {
        if (replayed.isEmpty() && !groups.isEmpty()) {
            reachable("publish", () -> publishOnce(round, groups));
            publisher.clean(clock.millis());
        }
        return drained();
    }

    private void publishOnce(int round, List<SharedGroup> groups) {
        long now = clock.millis();
        Optional<OfferName> before = record.published(round);
        Optional<Publisher.Batch> batch = publisher.batch(
                round, groups, before.map(OfferName::createdMillis).orElse(now));
        if (before.isPresent()) {
            batch.filter(again -> again.name().equals(before.get())).ifPresent(again -> publisher.complete(again, now));
        } else if (batch.isPresent()) {
            OfferName name = batch.get().name();
            record.addPublished(round, name.path(files.root()));
            publisher.put(batch.get());
            if (!isClockChecked) {
                isClockChecked = true;
                publisher.clock(name).ifPresent(notices::add);
            }
        }
    }

    /** Returns a round's recorded draw, from before a resume or from the replayed run. */
    private Optional<DrawResult> recorded(int round) {
        Optional<DrawResult> own = record.drawn(round);
        return own.isPresent() || replayed.isEmpty() ? own : Optional.of(repeated(replayed.get(), round));
    }

    /**
     * Draws valid groups from peers. Nothing is recorded until {@link #settle}.
     *
     * @param round step of the run, from 1
     * @param wanted maximum number of groups
     */
    public DrawResult draw(int round, Seed seed, int wanted) {
        return recorded(round).orElseGet(() -> {
            DrawResult[] drawn = {DrawResult.NONE};
            reachable("fetch", () -> drawn[0] = fetched(round, seed, wanted));
            return drawn[0];
        });
    }

    /**
     * Completes a round: records the draw, excludes the examined groups from later draws, and updates the peers'
     * reputations.
     */
    public Settled settle(int round, DrawResult drawn, DrawResult.Use use) {
        DrawResult.Receipt receipt = drawn.receipt(use);
        List<String> lines = drained();
        if (!record.isDrawn(round)) {
            drawn.keep(storage, record.texts(round), use.looked());
            record.addDrawn(round, receipt);
            receipt.refused().forEach(quarantine::keep);
        }
        int duplicates = history.add(round, receipt, lines::add);
        return new Settled(lines, receipt.rejected(), duplicates, history.reputations.muted(round), drawn.cost());
    }

    /**
     * The outcome of a round.
     *
     * @param lines for the log
     * @param rejected rejection counts by reason
     * @param duplicates number of groups whose content was drawn before, from any peer
     * @param muted number of muted peers
     * @param cost the draw's I/O
     */
    public record Settled(
            List<String> lines,
            SortedMap<Rejection, Integer> rejected,
            int duplicates,
            int muted,
            DrawResult.Cost cost) {
        public Settled {
            lines = List.copyOf(lines);
        }
    }

    @Override
    public void close() {
        record.close();
        replayed.ifPresent(DrawRecord::close);
    }

    private DrawResult repeated(DrawRecord other, int round) {
        return other.drawn(round)
                .orElseThrow(() -> RunException.input(
                        "Cannot replay %s: it has no record of step %d of node %s (run fewer steps)",
                        rules.replay(), round, member.node()));
    }

    private DrawResult fetched(int round, Seed seed, int wanted) {
        FolderWalk walk = new FolderWalk(files, rules, clock.millis());
        int enough = (int) Math.min(Integer.MAX_VALUE, Math.max(MIN_OFFERS, 4L * wanted));
        List<Offer> offers = walk.offers(seed, offer -> isWanted(offer, round), enough);
        DrawResult read = new OfferReader(files, validator, history, clock.millis()).readValid(offers, wanted);
        DrawResult.Cost listing = new DrawResult.Cost(walk.listings(), walk.names(), 0, 0);
        return new DrawResult(read.groups(), read.refused(), read.cost().plus(listing));
    }

    private boolean isWanted(Offer offer, int round) {
        OfferName name = offer.name();
        return !record.hasPublished(name)
                && validator.trust().includes(name.peer())
                && !history.reputations.isMuted(name.peer(), round)
                && !history.knows(offer, round);
    }

    /**
     * Runs work and only logs storage failures: the folder may be back next round, and the run does not depend on it.
     */
    private void reachable(String what, Runnable work) {
        try {
            work.run();
        } catch (RunException e) {
            if (e.kind() != FailureKind.RESOURCE) {
                throw e;
            }
            notices.add("Cannot %s groups in this round: %s".formatted(what, e.getMessage()));
        }
    }

    private List<String> drained() {
        List<String> lines = new ArrayList<>(notices);
        notices.clear();
        return lines;
    }
}
