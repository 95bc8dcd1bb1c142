package org.waggle.driver.dataset.layout;

import org.apache.hadoop.fs.FileStatus;

/**
 * A file below a dataset's path, and what it is for.
 *
 * @param name its path relative to the dataset's folder
 * @param use what it is read for, unless the recipe sets another held-out split
 * @param note its split, such as "test split", or why it is skipped; empty for a file that belongs to no split
 * @param group the name of its split or other configuration; empty if it is not known
 */
public record DataFile(FileStatus status, String name, Use use, String note, String group) {
    /** The role of a file in a dataset. */
    public enum Use {
        TRAIN,
        HELD_OUT,
        /** Data of another split or configuration, which the dataset card or the names declare as such. */
        OTHER_SPLIT,
        /** Data of a configuration that is passed over although the one that is read is no default. */
        OTHER_CONFIGURATION,
        /** Data that are passed over although they belong to no known split or configuration. */
        UNLISTED,
        /** Metadata, or a file of another type. */
        NO_DATA
    }

    /** Returns this file with another use, and the reason for it. */
    public DataFile as(Use other, String why) {
        return as(other, why, group);
    }

    /** Returns this file with another use, the reason for it, and another group. */
    public DataFile as(Use other, String why, String within) {
        return new DataFile(status, name, other, why, within);
    }
}
