package org.waggle.common.recipe;

import java.util.stream.Stream;
import org.waggle.common.failure.RunException;

/** How the linear layers of a frozen model are stored in memory. */
public enum Quantization {
    /** The quantization of the saved model, or the one that its adapter was trained with. */
    AUTO,
    /** As floating-point numbers. Quantized files are dequantized. */
    NONE,
    /** As 4-bit NormalFloat (arXiv:2305.14314), in blocks of 64 weights with a float32 scale. */
    NF4;

    /**
     * Parses a quantization's name, ignoring case.
     *
     * @throws RunException if the name is unknown
     */
    public static Quantization parse(String name) {
        return Stream.of(values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> RunException.input("Invalid quantization: %s (must be nf4, none or auto)", name));
    }
}
