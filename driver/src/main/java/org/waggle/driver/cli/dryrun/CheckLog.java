package org.waggle.driver.cli.dryrun;

import java.io.PrintStream;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.waggle.common.failure.Secrets;
import org.waggle.common.warning.Log;
import org.waggle.common.warning.RunWarning;
import org.waggle.common.warning.Warning;

/**
 * The findings of {@code waggle check}, printed as YAML comments so that its output stays a valid recipe. Lines appear
 * at once, and warnings are held back for one list.
 */
public final class CheckLog implements Log {
    /** Characters of users' data that YAML forbids, or that would end a comment. */
    private static final Pattern UNSAFE = Pattern.compile("[\\p{Cc}\\u2028\\u2029\\uFEFF\\uFFFE\\uFFFF&&[^\\t]]");

    private final PrintStream out;
    private final PrintStream progress;
    private final Set<Warning> warnings = new LinkedHashSet<>();

    /**
     * Creates a log that prints to {@code out}.
     *
     * @param progress receives the progress of long work, which depends on the clock and so is no part of the result
     */
    public CheckLog(PrintStream out, PrintStream progress) {
        this.out = out;
        this.progress = progress;
    }

    @Override
    public void progress(String line) {
        progress.println(line);
    }

    @Override
    public void accept(String text) {
        text.lines().forEach(line -> out.println("# " + escaped(line)));
    }

    private static String escaped(String line) {
        return UNSAFE.matcher(line)
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u%04x".formatted((int) found.group().charAt(0))));
    }

    @Override
    public void warn(Warning warning) {
        warnings.add(new Warning(warning.name(), Secrets.redact(warning.message())));
    }

    /** Returns the distinct warnings so far. */
    public List<RunWarning> warnings() {
        return warnings.stream().map(warning -> RunWarning.at(0, warning)).toList();
    }

    /** Prints the names of the warnings so far, and then their messages. */
    public void printWarnings() {
        String names = warnings.stream().map(Warning::name).distinct().collect(Collectors.joining(", "));
        accept("Warnings: " + (names.isEmpty() ? "none" : names));
        warnings.forEach(warning -> accept(warning.line()));
    }
}
