package org.waggle.integration;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds the Markdown pages of the manual, including those beside plugins and tests. */
public final class ManualPages {
    private static final Path ROOT = Path.of("..");

    private ManualPages() {}

    /** Returns all pages, relative to the folder of this module. */
    public static List<Path> all() throws IOException {
        List<Path> pages = new ArrayList<>(find(ROOT, 1));
        for (String folder : List.of("docs", "deploy", "examples", "helm", "recipes")) {
            pages.addAll(find(ROOT.resolve(folder), Integer.MAX_VALUE));
        }
        pages.addAll(find(ROOT.resolve("integration-tests"), 1));
        pages.addAll(besidePlugins());
        return pages;
    }

    /** Returns each plugin's README and the pages in its folder {@code docs}. */
    static List<Path> besidePlugins() throws IOException {
        return find(ROOT.resolve("plugins"), 3).stream()
                .filter(page -> !page.resolveSibling("").endsWith("target"))
                .toList();
    }

    private static List<Path> find(Path folder, int depth) throws IOException {
        try (Stream<Path> files = Files.walk(folder, depth)) {
            return files.filter(file -> file.toString().endsWith(".md")).toList();
        }
    }
}
