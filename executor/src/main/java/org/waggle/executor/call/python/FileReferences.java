package org.waggle.executor.call.python;

import java.util.List;
import java.util.regex.Pattern;

/**
 * The files that Python code may use, judging by its text alone. Whoever has the code's folder finds out which exist.
 *
 * @param modules the files that its imports may run, relative to an import root
 * @param paths relative paths in string literals, which may start at the code's folder or the working folder
 * @param globs patterns of file names in either of these folders
 * @param listsOwnFolder whether it lists the folder of its source file
 */
public record FileReferences(List<String> modules, List<String> paths, List<Glob> globs, boolean listsOwnFolder) {
    /**
     * Matches a relative path in a string literal, up to any placeholder. Hidden files such as .env are left out,
     * because they tend to hold secrets.
     */
    private static final Pattern LITERAL =
            Pattern.compile("(?U)(?<=[\"']|}/)((?:\\.\\.?/){0,9}\\w[\\w .+/-]{0,255}?)(?=[\"']|/[\\w.-]*+[{*%])");

    /** Matches a glob without a folder, such as *.txt. The glob is recursive if group 1 or 2 matches. */
    private static final Pattern GLOB =
            Pattern.compile("(?U)(rglob\\()?(?:[\"']|[\"'}.]/)(\\*\\*/)?([\\w-]*+\\*[\\w*-]*+\\.[\\w.]++)(?=[\"'])");

    /** Matches Python code that lists its own source file's folder. */
    private static final Pattern LISTING =
            Pattern.compile("__file__[^\"'\\n]{0,40}\\.iterdir\\(|(?:listdir|scandir)\\([\\w.(]{0,40}__file__");

    private static final int MAX_GLOB_DEPTH = 4;

    /** A pattern such as *.txt, and the levels of folders to search, from 1. */
    public record Glob(String pattern, int depth) {}

    /** Scans the code of a file, whose path is relative to its import root. */
    public static FileReferences of(String file, String code) {
        return new FileReferences(
                LocalImports.importedBy(file, code),
                LITERAL.matcher(code)
                        .results()
                        .map(literal -> literal.group(1))
                        .distinct()
                        .toList(),
                GLOB.matcher(code)
                        .results()
                        .map(glob -> new Glob(
                                glob.group(3), glob.group(1) == null && glob.group(2) == null ? 1 : MAX_GLOB_DEPTH))
                        .toList(),
                LISTING.matcher(code).find());
    }
}
