package org.waggle.driver.observe.progress;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats commands that users can paste into a shell. */
public final class Shell {
    private Shell() {}

    /** Joins words into a command line, quoting them where needed. */
    public static String line(Stream<String> words) {
        return words.map(Shell::quoted).collect(Collectors.joining(" "));
    }

    /** Returns a command line that runs Waggle with the given arguments, through the same launcher as this process. */
    public static String waggle(String... words) {
        return line(Stream.concat(Stream.of(System.getProperty("waggle.command", "waggle")), Stream.of(words)));
    }

    static String quoted(String word) {
        return word.matches("[A-Za-z0-9_./:@%+=,-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
