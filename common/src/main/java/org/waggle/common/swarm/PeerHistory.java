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
    static final int WHOLE = -1;

    final Reputations standings;
    private final SeenSet places = new SeenSet();
    private final SeenSet ids = new SeenSet();
    private final SeenSet said = new SeenSet();
    private final SeenSet contents = new SeenSet();
    private final FileBackoff unreadable = new FileBackoff();
    private Set<String> helped = Set.of();
    private double reward;

    PeerHistory(Reputations standings) {
        this.standings = standings;
    }

    /** Returns whether to skip an offer: it was examined, or its file was rejected or recently unreadable. */
    boolean knows(Offer offer, int round) {
        long whole = offer.name().place(WHOLE);
        return places.contains(offer.name().place(offer.index()))
                || places.contains(whole)
                || unreadable.contains(whole, round);
    }

    /** Returns whether this group, or the same content from the same peer, was drawn before. */
    boolean knows(DrawResult.Source source) {
        return ids.contains(GroupHash.bits(source.id()))
                || said.contains(GroupHash.saidBits(source.peer(), source.content()));
    }

    /**
     * Marks a round's examined groups as seen, and updates the peers' reputations.
     *
     * @param told receives a log line for each newly muted peer
     * @return the number of groups whose content was seen before
     */
    int add(int round, DrawResult.Receipt receipt, Consumer<String> told) {
        int duplicates = 0;
        for (DrawResult.Source source : receipt.taken()) {
            place(source.file(), source.index()).ifPresent(places::add);
            ids.add(GroupHash.bits(source.id()));
            said.add(GroupHash.saidBits(source.peer(), source.content()));
            duplicates += contents.add(source.content()) ? 0 : 1;
        }
        receipt.refused().forEach(refused -> add(round, refused));
        judge(round, receipt, told);
        return duplicates;
    }

    private void judge(int round, DrawResult.Receipt receipt, Consumer<String> told) {
        DrawResult.Use use = receipt.use();
        for (int place = 0; place < receipt.taken().size(); place++) {
            UnaryOperator<Reputation> change =
                    use.unusable().containsKey(place) ? Reputation::rejected : Reputation::used;
            standings.change(receipt.taken().get(place).peer(), round, change).ifPresent(told);
        }
        receipt.refused().stream()
                .filter(refused -> !refused.peer().isEmpty())
                .forEach(refused -> standings
                        .change(refused.peer(), round, Reputation::rejected)
                        .ifPresent(told));
        double gain = use.reward() - reward;
        helped.forEach(peer -> standings
                .change(peer, round, standing -> standing.measured(gain))
                .ifPresent(told));
        helped = use.trained().stream()
                .map(place -> receipt.taken().get(place).peer())
                .collect(Collectors.toCollection(TreeSet::new));
        reward = use.reward();
    }

    private void add(int round, DrawResult.Refused refused) {
        place(refused.file(), refused.index()).ifPresent(place -> {
            if (refused.reason() == Rejection.UNREADABLE) {
                unreadable.add(place, round);
            } else {
                places.add(place);
            }
        });
    }

    private static Optional<Long> place(String file, int index) {
        return OfferName.parse(new Path(file).getName()).map(name -> name.place(index));
    }
}
