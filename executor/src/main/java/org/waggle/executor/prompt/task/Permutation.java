package org.waggle.executor.prompt.task;

import java.math.BigInteger;
import org.waggle.common.data.Seed;

/**
 * A keyed, invertible permutation of 0 … size - 1 for any size, without a lookup table. {@code permute} applies it and
 * {@code index} inverts it.
 *
 * <p>A balanced Feistel network (Luby and Rackoff, SIAM J. Comput. 17, 1988) permutes the next even power of two. An
 * out-of-range value is permuted again until it is in range ("cycle walking", Black and Rogaway, CT-RSA 2002), which
 * needs fewer than four tries on average.
 */
public final class Permutation {
    private static final int ROUNDS = 6;

    private final BigInteger size;
    private final Seed key;
    private final int halfBits;
    private final BigInteger halfMask;

    /** Creates the permutation for a key; {@code size} must be at least 1. */
    public Permutation(BigInteger size, Seed key) {
        this.size = size;
        this.key = key;
        this.halfBits = Math.max(1, (size.subtract(BigInteger.ONE).bitLength() + 1) / 2);
        this.halfMask = BigInteger.ONE.shiftLeft(halfBits).subtract(BigInteger.ONE);
    }

    Permutation(long size, Seed key) {
        this(BigInteger.valueOf(size), key);
    }

    /** Returns the image of an index; both are in [0, size). */
    public BigInteger permute(BigInteger index) {
        BigInteger value = index;
        do {
            value = encrypt(value);
        } while (value.compareTo(size) >= 0);
        return value;
    }

    BigInteger index(BigInteger place) {
        BigInteger value = place;
        do {
            value = decrypt(value);
        } while (value.compareTo(size) >= 0);
        return value;
    }

    long permute(long index) {
        return permute(BigInteger.valueOf(index)).longValueExact();
    }

    long index(long place) {
        return index(BigInteger.valueOf(place)).longValueExact();
    }

    private BigInteger encrypt(BigInteger value) {
        BigInteger left = value.shiftRight(halfBits);
        BigInteger right = value.and(halfMask);
        for (int round = 0; round < ROUNDS; round++) {
            BigInteger next = left.xor(scramble(round, right));
            left = right;
            right = next;
        }
        return left.shiftLeft(halfBits).or(right);
    }

    private BigInteger decrypt(BigInteger value) {
        BigInteger left = value.shiftRight(halfBits);
        BigInteger right = value.and(halfMask);
        for (int round = ROUNDS - 1; round >= 0; round--) {
            BigInteger previous = right.xor(scramble(round, left));
            right = left;
            left = previous;
        }
        return left.shiftLeft(halfBits).or(right);
    }

    /** The Feistel round function: hashes the round and all bits of {@code half} to {@code halfBits} bits. */
    private BigInteger scramble(int round, BigInteger half) {
        Seed seed = key.at(round);
        for (int bit = 0; bit < halfBits; bit += Long.SIZE) {
            seed = seed.at(half.shiftRight(bit).longValue());
        }
        BigInteger bits = BigInteger.ZERO;
        for (int bit = 0; bit < halfBits; bit += Integer.SIZE) {
            bits = bits.shiftLeft(Integer.SIZE)
                    .or(BigInteger.valueOf(seed.at(bit).bits() >>> Integer.SIZE));
        }
        return bits.and(halfMask);
    }
}
