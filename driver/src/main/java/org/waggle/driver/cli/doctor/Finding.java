package org.waggle.driver.cli.doctor;

import java.io.Serializable;

/**
 * The result of one check.
 *
 * @param subject the thing checked, such as {@code java} or {@code libtorch}
 * @param place where it was checked: {@code driver}, {@code executor 3 (host)} or {@code cluster}
 * @param found the observed state
 * @param remedy how to fix it; empty if the check passed or {@code found} includes the fix
 */
public record Finding(Verdict verdict, String subject, String place, String found, String remedy)
        implements Serializable {
    /** The severity of a finding. */
    public enum Verdict {
        /** The check passed. */
        OK,
        /** A run would work, but not optimally. */
        WARNING,
        /** A run would fail. */
        FAILED
    }

    static Finding ok(String subject, String location, String found) {
        return new Finding(Verdict.OK, subject, location, found, "");
    }

    static Finding warning(String subject, String location, String found, String remedy) {
        return new Finding(Verdict.WARNING, subject, location, found, remedy);
    }

    static Finding failed(String subject, String location, String found, String remedy) {
        return new Finding(Verdict.FAILED, subject, location, found, remedy);
    }
}
