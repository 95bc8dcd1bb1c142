package org.waggle.executor.call.python;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.storage.TextFiles;

/**
 * Collects the user's Python sources that a module imports, directly or not, without running any. It may find too many,
 * such as an import in a docstring, and misses names that are computed at run time.
 */
public final class LocalImports {
    private static final Pattern IMPORT = Pattern.compile(
            "(?U)\\b(?:from[ \\t]++(\\.*+)([\\w.]*+)[ \\t]++)?import\\b[ \\t]*+(\\([^()]*+\\)|[^\\n;]*+)");
    private static final Pattern COMMENT_OR_CONTINUATION = Pattern.compile("#[^\\n]*+|\\\\\\r?\\n");
    private static final Pattern RELATIVE = Pattern.compile("(?m)^from[ \\t]++(\\.++)[\\w.]*+[ \\t]++import\\b");
    private static final Pattern NAME = Pattern.compile("(?U)\\w[\\w.]{0,255}+");

    private final List<Path> roots;
    private final SortedMap<String, byte[]> sources = new TreeMap<>();
    private final Deque<String> pending = new ArrayDeque<>();

    private LocalImports(List<Path> roots) {
        this.roots = roots;
    }

    /**
     * Returns the contents of the given Python files and of the user's modules that they import, keyed by path relative
     * to an import root. Missing files are skipped.
     *
     * @param roots folders of the user's modules, in the order of {@code sys.path}
     */
    static SortedMap<String, byte[]> collect(List<Path> roots, List<String> files) throws IOException {
        LocalImports imports = new LocalImports(roots);
        imports.pending.addAll(files);
        while (!imports.pending.isEmpty()) {
            imports.add(imports.pending.remove());
        }
        return imports.sources;
    }

    /**
     * Returns the import root of a file, given its absolute path. This is the file's folder, or the folder above its
     * package if the file has a top-level relative import.
     */
    public static Path rootOf(Path file) {
        int levels = relativeLevels(file);
        Path root = Objects.requireNonNull(file.getParent());
        for (int up = 0;
                levels > 0 && (up < levels || Files.exists(root.resolve("__init__.py"))) && root.getParent() != null;
                up++) {
            root = root.getParent();
        }
        return root;
    }

    private static int relativeLevels(Path file) {
        try {
            return RELATIVE.matcher(TextFiles.unchecked(Files.readAllBytes(file)))
                    .results()
                    .mapToInt(statement -> statement.group(1).length())
                    .max()
                    .orElse(0);
        } catch (IOException e) {
            // Importing the file reports this.
            return 0;
        }
    }

    /** Returns the files that importing a dotted name may run. */
    static List<String> filesOf(String module) {
        List<String> files = new ArrayList<>();
        StringBuilder path = new StringBuilder();
        for (String part : module.split("[./]", -1)) {
            if (!part.isEmpty()) {
                files.add(path.append(part) + ".py");
                files.add(path.append('/') + "__init__.py");
            }
        }
        return files;
    }

    private void add(String file) throws IOException {
        // Unlike Path, File accepts a name that the system's charset cannot encode.
        Optional<File> found = roots.stream()
                .map(root -> new File(root.toFile(), file))
                .filter(File::isFile)
                .findFirst();
        if (found.isEmpty() || sources.containsKey(file)) {
            return;
        }
        byte[] source = Files.readAllBytes(found.get().toPath());
        sources.put(file, source);
        pending.addAll(importedBy(file, TextFiles.unchecked(source)));
    }

    /** Returns the files that a file's imports may run. All paths are relative to an import root. */
    static List<String> importedBy(String file, String source) {
        return IMPORT.matcher(COMMENT_OR_CONTINUATION.matcher(source).replaceAll(" "))
                .results()
                .flatMap(statement -> modules(file, statement))
                .flatMap(module -> filesOf(module).stream())
                .distinct()
                .toList();
    }

    private static Stream<String> modules(String file, MatchResult statement) {
        String from = statement.group(1) == null
                ? ""
                : parent(file, statement.group(1).length()) + "." + statement.group(2);
        return Stream.concat(
                Stream.of(from), NAME.matcher(statement.group(3)).results().map(name -> from + "." + name.group()));
    }

    /** Returns the package that the leading dots of a relative import refer to; empty without dots. */
    private static String parent(String file, int dots) {
        List<String> parts = List.of(file.split("/", -1));
        return dots == 0 ? "" : String.join(".", parts.subList(0, Math.max(0, parts.size() - dots)));
    }
}
