package org.waggle.common.swarm;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Tracks peers' reputations and mutes. The table is bounded, because anyone can generate new keys. */
final class Reputations {
    private static final int MAX_PEERS = 4096;

    private final MuteRecipe mute;
    private final String own;
    private final Map<String, Reputation> reputations = new TreeMap<>();

    /**
     * Creates an empty table.
     *
     * @param own this job's fingerprint; nodes and jobs that share its key are never muted
     */
    Reputations(MuteRecipe mute, String own) {
        this.mute = mute;
        this.own = own;
    }

    boolean isMuted(String peer, int round) {
        return reputation(peer).mutedUntil() > round;
    }

    /** Returns the number of muted peers. */
    int muted(int round) {
        return (int) reputations.values().stream()
                .filter(reputation -> reputation.mutedUntil() > round)
                .count();
    }

    /** Updates a peer's reputation, and returns a log line if that mutes it. */
    Optional<String> change(String peer, int round, UnaryOperator<Reputation> change) {
        if (peer.equals(own)) {
            return Optional.empty();
        }
        Reputation changed = change.apply(reputation(peer));
        Optional<String> harm = isMuted(peer, round) ? Optional.empty() : changed.harm(mute);
        int until = round + 1 + mute.rounds();
        reputations.put(peer, harm.isPresent() ? changed.muted(until) : changed.withFullCountersReset(mute));
        forget(peer);
        return harm.map(why -> "Peer %s is ignored until round %d: %s".formatted(peer, until, why));
    }

    private Reputation reputation(String peer) {
        return reputations.getOrDefault(peer, Reputation.NEW);
    }

    private void forget(String newest) {
        if (reputations.size() > MAX_PEERS) {
            reputations.keySet().stream()
                    .filter(peer -> !peer.equals(newest))
                    .min(Comparator.comparingInt(
                                    (String peer) -> reputation(peer).mutedUntil())
                            .thenComparing(Comparator.naturalOrder()))
                    .ifPresent(reputations::remove);
        }
    }
}
