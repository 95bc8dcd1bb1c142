package org.waggle.gym.task;

/** How questions are worded. */
public enum Wording {
    /** As reasoning-gym words them. */
    REASONING_GYM,
    /** Minimal prompts, for randomly initialized models. */
    SHORT
}
