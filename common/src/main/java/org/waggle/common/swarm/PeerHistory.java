package org.waggle.common.swarm;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.hadoop.fs.Path;
import org.waggle.common.data.Rejection;

/** Tracks the groups that a node has already seen, and its peers' reputations. */
final class PeerHistory {
    /** The group index that denotes a whole file. */
    static final int WHOLE_FILE = -1;

    final Reputations reputations;
    private final SeenSet places = new SeenSet();
    private final SeenSet ids = new SeenSet();
    private final SeenSet peerContents = new SeenSet();
    private final SeenSet contents = new SeenSet();
    private final FileBackoff unreadable = new FileBackoff();
    private Set<String> helped = Set.of();
    private double reward;

    PeerHistory(Reputations reputations) {
        this.reputations = reputations;
    }

    /**
     * Returns whether to skip a group that a peer offers, because it was already examined, or its file was rejected or
     * recently unreadable.
     */
    boolean knows(Offer offer, int round) {
        long whole = offer.name().positionHash(WHOLE_FILE);
        return places.contains(offer.name().positionHash(offer.index()))
                || places.contains(whole)
                || unreadable.contains(whole, round);
    }

    /** Returns whether this group, or the same content from the same peer, was drawn before. */
    boolean knows(DrawResult.Source source) {
        return ids.contains(GroupHash.bits(source.id()))
                || peerContents.contains(GroupHash.peerContentBits(source.peer(), source.content()));
    }

    /**
     * Marks a round's examined groups as seen, and updates the peers' reputations.
     *
     * @param log receives a log line for each newly muted peer
     * @return the number of groups whose content was seen before
     */
    int add(int round, DrawResult.Receipt receipt, Consumer<String> log) {
        int duplicates = 0;
        for (DrawResult.Source source : receipt.taken()) {
            positionHash(source.file(), source.index()).ifPresent(places::add);
            ids.add(GroupHash.bits(source.id()));
            peerContents.add(GroupHash.peerContentBits(source.peer(), source.content()));
            duplicates += contents.add(source.content()) ? 0 : 1;
        }
        receipt.refused().forEach(refused -> add(round, refused));
        judge(round, receipt, log);
        return duplicates;
    }

    private void judge(int round, DrawResult.Receipt receipt, Consumer<String> log) {
        DrawResult.Use use = receipt.use();
        for (int index = 0; index < receipt.taken().size(); index++) {
            UnaryOperator<Reputation> change =
                    use.unusable().containsKey(index) ? Reputation::rejected : Reputation::used;
            reputations.change(receipt.taken().get(index).peer(), round, change).ifPresent(log);
        }
        receipt.refused().stream()
                .filter(refused -> !refused.peer().isEmpty())
                .forEach(refused -> reputations
                        .change(refused.peer(), round, Reputation::rejected)
                        .ifPresent(log));
        double gain = use.reward() - reward;
        helped.forEach(peer -> reputations
                .change(peer, round, reputation -> reputation.measured(gain))
                .ifPresent(log));
        helped = use.trained().stream()
                .map(index -> receipt.taken().get(index).peer())
                .collect(Collectors.toCollection(TreeSet::new));
        reward = use.reward();
    }

    private void add(int round, DrawResult.Refused refused) {
        positionHash(refused.file(), refused.index()).ifPresent(place -> {
            if (refused.reason() == Rejection.UNREADABLE) {
                unreadable.add(place, round);
            } else {
                places.add(place);
            }
        });
    }

    private static Optional<Long> positionHash(String file, int index) {
        return OfferName.parse(new Path(file).getName()).map(name -> name.positionHash(index));
    }
}
