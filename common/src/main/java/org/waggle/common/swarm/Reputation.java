package org.waggle.common.swarm;

import java.util.Optional;

/**
 * A peer's reputation: its statistics since the counters were last reset.
 *
 * @param usable number of usable groups
 * @param refused number of rejected groups and files that it signed
 * @param benefits number of benefit measurements
 * @param benefit their sum
 * @param mutedUntil first round in which it is no longer muted; 0 if it never was
 */
record Reputation(int usable, int refused, int benefits, double benefit, int mutedUntil) {
    static final Reputation NEW = new Reputation(0, 0, 0, 0, 0);

    Reputation used() {
        return new Reputation(usable + 1, refused, benefits, benefit, mutedUntil);
    }

    Reputation rejected() {
        return new Reputation(usable, refused + 1, benefits, benefit, mutedUntil);
    }

    Reputation measured(double value) {
        return new Reputation(usable, refused, benefits + 1, benefit + value, mutedUntil);
    }

    Reputation muted(int until) {
        return new Reputation(0, 0, 0, 0, until);
    }

    /** Returns the reason to mute the peer now, if any. */
    Optional<String> harm(MuteRecipe mute) {
        if (usable == 0 && refused >= mute.after()) {
            return Optional.of("all %d groups and files that it signed were rejected".formatted(refused));
        }
        return benefits >= mute.after() && benefit / benefits <= mute.benefit()
                ? Optional.of(
                        "its groups had a mean benefit of %.4g in %d rounds".formatted(benefit / benefits, benefits))
                : Optional.empty();
    }

    /**
     * Returns a copy with each completed observation window reset. The usable and rejected counts reset once they total
     * twice {@code mute.after()}, and the benefit statistics after {@code mute.after()} measurements.
     */
    Reputation withFullCountersReset(MuteRecipe mute) {
        boolean isLong = usable + refused >= 2 * mute.after();
        boolean isMeasured = benefits >= mute.after();
        return new Reputation(
                isLong ? 0 : usable,
                isLong ? 0 : refused,
                isMeasured ? 0 : benefits,
                isMeasured ? 0 : benefit,
                mutedUntil);
    }
}
