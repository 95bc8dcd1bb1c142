package org.waggle.executor.rollout.sampler;

import org.jspecify.annotations.Nullable;

/** The tokens of a sequence. It is immutable, and extending it copies none of the earlier tokens. */
final class Context {
    private final @Nullable Context before;
    private final int[] last;
    private final int length;

    /** Creates a context from a prompt. The array is not copied, and must not be modified. */
    Context(int[] prompt) {
        this(null, prompt);
    }

    private Context(@Nullable Context before, int[] last) {
        this.before = before;
        this.last = last;
        this.length = last.length + (before == null ? 0 : before.length);
    }

    /** Returns this context followed by more tokens. The array is not copied, and must not be modified. */
    Context plus(int[] tokens) {
        return tokens.length == 0 ? this : new Context(this, tokens);
    }

    /** Returns all tokens; the prompt's own array if nothing was added. */
    int[] tokens() {
        if (before == null) {
            return last;
        }
        int[] all = new int[length];
        for (Context part = this; part != null; part = part.before) {
            System.arraycopy(part.last, 0, all, part.length - part.last.length, part.last.length);
        }
        return all;
    }
}
