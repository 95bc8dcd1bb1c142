package org.waggle.common.architecture;

import java.io.Serializable;
import org.waggle.common.failure.Check;

/**
 * The attention of one layer.
 *
 * @param heads number of query heads
 * @param keyValueHeads number of key and value heads; divides {@code heads}
 * @param headSize width of a head
 * @param scale multiplies the scores
 * @param window number of tokens that a query sees, including its own; 0 for all
 * @param softCap c in c tanh(score / c); 0 for none
 */
public record Attention(int heads, int keyValueHeads, int headSize, double scale, int window, double softCap)
        implements Serializable {
    public Attention {
        Check.that(heads >= 1, "heads", heads, "must be >= 1");
        boolean divides = keyValueHeads >= 1 && heads % keyValueHeads == 0;
        Check.that(divides, "key-value-heads", keyValueHeads, "must divide heads " + heads);
        Check.that(headSize >= 1, "head-size", headSize, "must be >= 1");
        Check.that(scale > 0 && Double.isFinite(scale), "attention scale", scale, "must be > 0");
        Check.that(window >= 0, "sliding window", window, "must be >= 0");
        Check.that(softCap >= 0 && Double.isFinite(softCap), "attention soft cap", softCap, "must be >= 0");
    }

    /** Full attention, scaled by 1 / sqrt(headSize). */
    public Attention(int heads, int keyValueHeads, int headSize) {
        this(heads, keyValueHeads, headSize, 1 / Math.sqrt(headSize), 0, 0);
    }

    /** Returns a copy that multiplies the attention scores by {@code factor} instead of the current scale. */
    public Attention withScale(double factor) {
        return new Attention(heads, keyValueHeads, headSize, factor, window, softCap);
    }

    /** Returns a copy with a sliding window. */
    public Attention withWindow(int tokens) {
        return new Attention(heads, keyValueHeads, headSize, scale, tokens, softCap);
    }

    /** Returns a copy that soft-caps each attention score to cap × tanh(score / cap). */
    public Attention withSoftCap(double cap) {
        return new Attention(heads, keyValueHeads, headSize, scale, window, cap);
    }

    /** Returns the width of all query heads. */
    public int queryWidth() {
        return Math.multiplyExact(heads, headSize);
    }

    /** Returns the width of all key heads, which is also that of the value heads. */
    public int keyWidth() {
        return Math.multiplyExact(keyValueHeads, headSize);
    }
}
