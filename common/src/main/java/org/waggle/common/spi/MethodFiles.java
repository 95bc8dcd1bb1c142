package org.waggle.common.spi;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files {@code methods/NAME.yaml} and {@code papers/NAME.yaml} beside a class, in a jar or a folder of classes.
 * Either folder may be missing, but not both. A line {@code {{NAME.sql}}} stands for that file of the same folder, so
 * that methods can share SQL.
 *
 * @param beside a class of the same package
 */
record MethodFiles(Class<?> beside) {
    private static final String METHODS = "methods";
    private static final String PAPERS = "papers";
    private static final String ENDING = ".yaml";
    private static final Pattern INCLUDE = Pattern.compile("(?m)^( *)\\{\\{([\\w-]+\\.sql)}}\\R");

    /** Returns the contents of the {@code methods/NAME.yaml} files, by name. */
    SortedMap<String, String> methods() {
        return texts(METHODS);
    }

    /** Returns the contents of the {@code papers/NAME.yaml} files, by name. */
    SortedMap<String, String> papers() {
        return texts(PAPERS);
    }

    private SortedMap<String, String> texts(String folder) {
        String packageFolder = beside.getPackageName().replace('.', '/');
        try {
            Path source = Path.of(
                    beside.getProtectionDomain().getCodeSource().getLocation().toURI());
            if (Files.isDirectory(source)) {
                return texts(source.resolve(packageFolder), folder);
            }
            try (FileSystem jar = FileSystems.newFileSystem(source)) {
                return texts(jar.getPath(packageFolder), folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the %s beside %s".formatted(folder, beside.getName()), e);
        } catch (URISyntaxException e) {
            throw new IllegalStateException("Cannot find the jar of " + beside.getName(), e);
        }
    }

    private static SortedMap<String, String> texts(Path parent, String folder) throws IOException {
        SortedMap<String, String> texts = new TreeMap<>();
        boolean hasEither = Files.exists(parent.resolve(METHODS)) || Files.exists(parent.resolve(PAPERS));
        if (hasEither && !Files.exists(parent.resolve(folder))) {
            return texts;
        }
        List<Path> files;
        try (Stream<Path> all = Files.list(parent.resolve(folder))) {
            files = all.toList();
        }
        for (Path file : files) {
            String name = file.getFileName().toString();
            if (name.endsWith(ENDING)) {
                texts.put(name.substring(0, name.length() - ENDING.length()), expanded(file));
            }
        }
        return texts;
    }

    private static String expanded(Path file) throws IOException {
        Matcher include = INCLUDE.matcher(Files.readString(file));
        StringBuilder text = new StringBuilder();
        while (include.find()) {
            String sql = Files.readString(file.resolveSibling(include.group(2)));
            include.appendReplacement(
                    text, Matcher.quoteReplacement(sql.indent(include.group(1).length())));
        }
        return include.appendTail(text).toString();
    }
}
