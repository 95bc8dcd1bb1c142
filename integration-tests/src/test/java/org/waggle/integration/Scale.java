package org.waggle.integration;

import java.util.Locale;

/** The sizes of the tests tagged {@code scale}: small by default, and a production run's with -Dwaggle.scale=full. */
final class Scale {
    private Scale() {}

    static boolean isFull() {
        String scale = System.getProperty("waggle.scale", "small");
        if (!scale.equals("small") && !scale.equals("full")) {
            throw new IllegalArgumentException("Invalid waggle.scale: %s (must be small or full)".formatted(scale));
        }
        return scale.equals("full");
    }

    static int size(int small, int full) {
        return isFull() ? full : small;
    }

    /** Prints a line of figures, at the full size only. */
    static void print(String format, Object... figures) {
        if (isFull()) {
            System.out.println(String.format(Locale.ROOT, format, figures));
        }
    }
}
