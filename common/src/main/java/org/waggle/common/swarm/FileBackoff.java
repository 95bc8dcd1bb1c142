package org.waggle.common.swarm;

import java.util.LinkedHashMap;
import java.util.Map;

/** A bounded backoff list of unreadable files, which evicts the oldest entry. */
final class FileBackoff {
    /** Number of rounds to wait before retrying an unreadable file. */
    static final int ROUNDS = 16;

    private final Map<Long, Integer> until = new LinkedHashMap<>();

    void add(long name, int round) {
        until.put(name, round + ROUNDS);
        if (until.size() > SeenSet.MAX_SIZE) {
            until.remove(until.keySet().iterator().next());
        }
    }

    boolean contains(long name, int round) {
        return until.getOrDefault(name, 0) >= round;
    }
}
