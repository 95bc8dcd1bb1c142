package org.waggle.common.swarm;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** Tracks peers' reputations and mutes. The table is bounded, because anyone can generate new keys. */
final class Reputations {
    private static final int MOST = 4096;

    private final MuteRecipe mute;
    private final String own;
    private final Map<String, Reputation> standings = new TreeMap<>();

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
        return standing(peer).mutedUntil() > round;
    }

    /** Returns the number of muted peers. */
    int muted(int round) {
        return (int) standings.values().stream()
                .filter(standing -> standing.mutedUntil() > round)
                .count();
    }

    /** Updates a peer's reputation, and returns a log line if that mutes it. */
    Optional<String> change(String peer, int round, UnaryOperator<Reputation> change) {
        if (peer.equals(own)) {
            return Optional.empty();
        }
        Reputation changed = change.apply(standing(peer));
        Optional<String> harm = isMuted(peer, round) ? Optional.empty() : changed.harm(mute);
        int until = round + 1 + mute.rounds();
        standings.put(peer, harm.isPresent() ? changed.muted(until) : changed.judged(mute));
        forget(peer);
        return harm.map(why -> "Peer %s is ignored until round %d: %s".formatted(peer, until, why));
    }

    private Reputation standing(String peer) {
        return standings.getOrDefault(peer, Reputation.NEW);
    }

    private void forget(String newest) {
        if (standings.size() > MOST) {
            standings.keySet().stream()
                    .filter(peer -> !peer.equals(newest))
                    .min(Comparator.comparingInt((String peer) -> standing(peer).mutedUntil())
                            .thenComparing(Comparator.naturalOrder()))
                    .ifPresent(standings::remove);
        }
    }
}
