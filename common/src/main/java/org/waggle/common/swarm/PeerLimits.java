package org.waggle.common.swarm;

import java.io.Serializable;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.failure.Check;

/**
 * Limits on files from peers. Files that exceed them are rejected, before reading where possible.
 *
 * @param fileBytes maximum file size
 * @param groups maximum groups per file
 * @param completions maximum completions per group
 * @param textBytes maximum size of a string in UTF-8
 * @param clockSeconds how far a file's timestamp may be in the future
 * @param quarantineBytes maximum total size of the rejected files kept
 */
@Doc("Limits on files from peers. Files that exceed them are rejected, before reading where possible.")
public record PeerLimits(
        @Default("1048576") @Doc("Maximum file size in bytes, from 1024 to 268435456.")
        int fileBytes,

        @Default("64") @Doc("Maximum groups per file, from 1 to 4096.")
        int groups,

        @Default("64") @Doc("Maximum completions per group, >= 1.")
        int completions,

        @Default("16384") @Doc("Maximum size of a prompt, completion or other string in UTF-8 bytes, >= 1.")
        int textBytes,

        @Default("60") @Doc("Allowed clock skew: seconds that a peer's clock may be ahead, from 0 to 3600.")
        int clockSeconds,

        @Default("67108864") @Doc("Bytes of rejected files kept for inspection in the run's exchange/quarantine, >= 0.")
        long quarantineBytes)
        implements Serializable {
    public PeerLimits {
        Check.that(
                fileBytes >= 1024 && fileBytes <= 1 << 28, "file-bytes", fileBytes, "must be from 1024 to 268435456");
        Check.that(groups >= 1 && groups <= 4096, "groups", groups, "must be from 1 to 4096");
        Check.that(completions >= 1, "completions", completions, "must be >= 1");
        Check.that(textBytes >= 1, "text-bytes", textBytes, "must be >= 1");
        Check.that(clockSeconds >= 0 && clockSeconds <= 3600, "clock-seconds", clockSeconds, "must be from 0 to 3600");
        Check.that(quarantineBytes >= 0, "quarantine-bytes", quarantineBytes, "must be >= 0");
    }
}
