package org.waggle.flow.task;

import java.util.List;
import org.waggle.common.storage.JarText;
import org.waggle.flow.schedule.Vectors;

/** The 1,797 images of handwritten digits in {@code digits.txt}, which gives their source and license. */
final class DigitImages {
    static final int SIDE = 8;
    static final List<Digit> ALL = read();
    private static final int LEVELS = 16;

    private DigitImages() {}

    /** A label with its gray pixels in [0, 1]. */
    record Digit(String label, float[] pixels) {}

    private static List<Digit> read() {
        return JarText.of(DigitImages.class, "digits.txt")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> new Digit(
                        line.substring(0, 1),
                        Vectors.of(
                                SIDE * SIDE, i -> (double) Character.digit(line.charAt(2 + i), LEVELS + 1) / LEVELS)))
                .toList();
    }
}
