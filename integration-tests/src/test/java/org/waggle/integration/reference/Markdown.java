package org.waggle.integration.reference;

import static java.util.stream.Collectors.joining;

import java.nio.file.Path;
import java.util.Collection;
import java.util.stream.Stream;

/** Formatting shared by the generated reference pages. */
final class Markdown {
    private Markdown() {}

    /** Wraps text at 120 columns, never before a character that would start a list, quote or heading. */
    static String paragraph(String text) {
        return text.replaceAll("(.{1,120})(?:$| (?![-+*>#\\d]))", "$1\n");
    }

    /** Returns one line of a table. */
    static String row(String... cells) {
        return Stream.of(cells)
                .map(cell -> cell.strip().replace("|", "\\|").replace('\n', ' '))
                .collect(joining(" | ", "| ", " |\n"));
    }

    /** Returns the target of a link between two files, which are given from the repository's root. */
    static String relative(String from, String to) {
        return Path.of(from).resolveSibling("").relativize(Path.of(to)).toString();
    }

    /** Joins names as comma-separated code spans. */
    static String codeList(Collection<String> names) {
        return names.stream().map(name -> "`" + name + "`").collect(joining(", "));
    }
}
