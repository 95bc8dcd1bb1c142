package org.waggle.common.data;

import java.util.Locale;

/** The reason for rejecting data shared by another node; counted as {@code exchange/rejected/NAME}. */
public enum Rejection {
    /** The file exceeds the receiver's size limit. */
    TOO_LARGE,
    /** The file cannot be read: access is denied, or it is lost. */
    UNREADABLE,
    /** The file is not a batch file, is corrupt, or has an invalid header. */
    ENVELOPE,
    /** The file's format version is unsupported. */
    VERSION,
    /** The sender is not trusted. */
    UNTRUSTED,
    /** The signature does not match the claimed sender. */
    SIGNATURE,
    /** The file's name does not match its header, or it belongs to another swarm. */
    MISPLACED,
    /** The publication time is in the future or too old. */
    CLOCK,
    /** The columns do not match the expected schema, or are inconsistent. */
    SCHEMA,
    /** The body is compressed, so its expanded size is not known in advance. */
    COMPRESSED,
    /** Too many groups or completions, or none. */
    COUNTS,
    /** A text exceeds the receiver's length limit. */
    LENGTH,
    /** Not UTF-8. */
    UTF_8,
    /** Control characters other than tab and line breaks. */
    CONTROL,
    /** A number that isn't finite, or a log-probability above 0. */
    NUMBERS,
    /** The sender's log-probability is required but missing. */
    LOGP_MISSING,
    /** A duplicate of data already received. */
    REPLAY,
    /** The receiver does not have the task. */
    TASK,
    /** The problem belongs to none of the receiver's tasks, or its ground truth differs. */
    WRONG,
    /** The problem is in the receiver's held-out set. */
    HELD_OUT,
    /** The receiver cannot verify the problem. */
    UNVERIFIABLE,
    /** The group has no completions, or an empty one. */
    EMPTY,
    /** The receiver's model or chat template rejects the prompt. */
    PROMPT,
    /** A sequence exceeds the receiver's context length or maximum completion length. */
    TOO_LONG,
    /** The receiver's reward functions failed on the group. */
    UNJUDGED,
    /** The text does not round-trip through the receiver's tokenizer. */
    NOT_ENCODABLE;

    /** Its name in metrics and messages, in kebab-case. */
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
