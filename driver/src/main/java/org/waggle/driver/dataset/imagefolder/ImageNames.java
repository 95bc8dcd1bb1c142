package org.waggle.driver.dataset.imagefolder;

import java.text.Normalizer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.waggle.driver.dataset.layout.DataFile;
import org.waggle.executor.prompt.task.DataFormat;

/** Looks up the files of an image folder by the names that its metadata and its caption files use. */
public final class ImageNames {
    private static final List<String> CAPTION_ENDINGS = List.of(".txt", ".caption");

    /** Matches folders of caption files. Excludes labels/, where object detection datasets keep bounding boxes. */
    private static final Pattern CAPTION_FOLDER = Pattern.compile("(?i)(?<![^/])(captions?|prompts?|texts?|txts?)/");

    private static final Pattern CAPTION_LIKE = Pattern.compile("(?is).*(caption|prompt|meta|annotation).*");

    private final Map<String, List<DataFile>> byPath = new HashMap<>();
    private final Map<String, List<DataFile>> imagesByName = new HashMap<>();

    /** Caption files by their path without the caption folder. */
    private final Map<String, List<DataFile>> captionsApart = new HashMap<>();

    private final Map<String, List<DataFile>> imagesByShortPath = new HashMap<>();

    ImageNames(List<DataFile> files) {
        for (DataFile file : files) {
            add(byPath, file.name(), file);
            if (isImage(file)) {
                String name = file.status().getPath().getName();
                add(imagesByName, name, file);
                add(imagesByName, stem(name), file);
            } else if (CAPTION_FOLDER.matcher(file.name()).find() && isCaption(file.name())) {
                add(captionsApart, CAPTION_FOLDER.matcher(stem(file.name())).replaceFirst(""), file);
            }
        }
        if (!captionsApart.isEmpty()) {
            files.stream()
                    .filter(ImageNames::isImage)
                    .forEach(image -> shortPaths(image).forEach(path -> add(imagesByShortPath, path, image)));
        }
    }

    /** Returns an image's path and every variant that omits one folder, each with and without the file extension. */
    private static Stream<String> shortPaths(DataFile image) {
        String path = image.name();
        Stream<String> shortened = IntStream.range(0, path.length())
                .filter(i -> path.charAt(i) == '/')
                .mapToObj(i -> folder(path.substring(0, i)) + path.substring(i + 1));
        return Stream.concat(Stream.of(path), shortened)
                .flatMap(name -> Stream.of(name, stem(name)))
                .distinct();
    }

    private static void add(Map<String, List<DataFile>> index, String name, DataFile file) {
        index.computeIfAbsent(key(name), any -> new ArrayList<>(1)).add(file);
    }

    /**
     * Normalizes a name for lookup. Names written on Windows or macOS may differ from the actual file names in case and
     * Unicode form.
     */
    private static String key(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }

    /** Whether a file is named like an image. */
    public static boolean isImage(DataFile file) {
        return DataFormat.IMAGES.fits(file.name());
    }

    /** Whether a file is named like a caption file or like metadata. */
    public static boolean mayHavePrompts(String name) {
        return isCaption(name) || ImageMetadata.isNamed(name);
    }

    private static boolean isCaption(String name) {
        return CAPTION_ENDINGS.stream().anyMatch(key(name)::endsWith);
    }

    /** Whether a file's name suggests captions, in a layout that may not be supported. */
    public static boolean looksLikeCaptions(String name) {
        return CAPTION_LIKE.matcher(name).matches()
                || (name.contains("/") && (isCaption(name) || DataFormat.JSONL.fits(name)));
    }

    /** Returns the last part of a path. */
    static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns a file name without its extension. */
    static String stem(String name) {
        int dot = name.lastIndexOf('.');
        return dot > name.lastIndexOf('/') ? name.substring(0, dot) : name;
    }

    /** Returns the folder of a relative path with its final slash; empty at the top. */
    static String folder(String name) {
        return name.substring(0, name.lastIndexOf('/') + 1);
    }

    /** Returns the file at a path within the folder. */
    Optional<DataFile> at(String path) {
        List<DataFile> alike = byPath.getOrDefault(key(path), List.of());
        return alike.stream()
                .filter(file -> file.name().equals(path))
                .findFirst()
                .or(() -> only(alike));
    }

    /**
     * Returns the image below a folder with the given file name, if exactly one matches. The name may omit the
     * extension.
     */
    Optional<DataFile> below(String folder, String name) {
        return only(imagesByName.getOrDefault(key(name), List.of()).stream()
                .filter(file -> file.name().startsWith(folder))
                .toList());
    }

    /**
     * Returns an image's caption file, whose name has .txt or .caption after or in place of the image's extension. The
     * file is beside the image or, if it matches no other image, in a folder such as captions/.
     */
    Optional<DataFile> caption(DataFile image) {
        return Stream.of(image.name(), stem(image.name()))
                .flatMap(name -> CAPTION_ENDINGS.stream().flatMap(ending -> at(name + ending).stream()))
                .findFirst()
                .or(() -> shortPaths(image)
                        .map(ImageNames::key)
                        .filter(path ->
                                imagesByShortPath.getOrDefault(path, List.of()).size() == 1)
                        .flatMap(path -> only(captionsApart.getOrDefault(path, List.of())).stream())
                        .findFirst());
    }

    private static Optional<DataFile> only(List<DataFile> files) {
        return files.size() == 1 ? Optional.of(files.get(0)) : Optional.empty();
    }
}
