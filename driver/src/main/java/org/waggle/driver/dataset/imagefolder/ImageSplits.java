package org.waggle.driver.dataset.imagefolder;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.layout.FolderLayout;
import org.waggle.driver.dataset.layout.SplitName;
import org.waggle.driver.dataset.layout.SplitName.Kind;

/**
 * Infers splits and class labels from the paths in an image folder. Words such as "train" may also name an image or a
 * class, so the outermost folder decides the split: {@code test/train/} is the class "train" in the test split. File
 * names decide only if most of them contain a split, or several are a split and a number, so a lone
 * {@code train_station.jpg} does not.
 */
final class ImageSplits {
    private static final Pattern SEVERAL_WORDS = Pattern.compile("(?s)\\P{L}*+\\p{L}++\\P{L}++\\p{L}.*");

    /** A shard's number, or a generic word. */
    private static final Pattern CONTAINER = Pattern.compile("(?i)|0[0-9]{4}|images?|imgs?|photos|data");

    private final Set<List<String>> parentsOfClasses;
    private final boolean usesFileNames;
    private final boolean hasClassesAboveSplits;
    private final boolean hasClasses;
    private final Map<SplitName, Use> uses;

    /** Infers the splits from the paths of all images, relative to the dataset's folder. */
    ImageSplits(List<String> images) {
        parentsOfClasses = parentsOfClasses(images);
        usesFileNames = areSplitByName(images);
        hasClassesAboveSplits = images.stream().map(this::aboveSplit).distinct().count() > 1;
        hasClasses = !images.stream().map(this::subfolder).allMatch(CONTAINER.asMatchPredicate());
        uses = FolderLayout.uses(images.stream().map(this::of).collect(Collectors.toSet()));
    }

    /** A stray image, such as a preview, must not turn the test images into training images. */
    private boolean areSplitByName(List<String> images) {
        List<SplitName> named = images.stream()
                .filter(name -> splitFolder(name) < 0 && ofFileName(name).isPresent())
                .map(name -> new SplitName(ImageNames.fileName(name).replaceFirst("\\.[^.]*$", "")))
                .toList();
        List<SplitName> numbered = named.stream()
                .filter(name ->
                        name.otherWords().isEmpty() && name.name().chars().anyMatch(Character::isDigit))
                .toList();
        boolean areMostNamed = 4L * named.size() >= 3L * images.size()
                && named.stream().map(SplitName::kind).distinct().count() > 1;
        return areMostNamed
                || (numbered.size() > 1
                        && numbered.stream().anyMatch(SplitName::isHeldOut)
                        && images.stream()
                                        .map(ImageSplits::ofFileName)
                                        .distinct()
                                        .count()
                                > 1);
    }

    /** Returns the split of a file. */
    SplitName of(String name) {
        int folder = splitFolder(name);
        Optional<Kind> kind = folder >= 0
                ? new SplitName(folders(name).get(folder)).kind()
                : ofFileName(name).filter(any -> usesFileNames);
        return new SplitName(kind.map(Kind::standardName).orElse(""));
    }

    /** Returns whether a split's files are trained on, held out or skipped. */
    Use use(SplitName split) {
        return uses.getOrDefault(split, Use.OTHER_SPLIT);
    }

    /** Returns whether an image is assigned to no split although its file name suggests a validation or test split. */
    boolean looksHeldOut(String name) {
        return of(name).name().isEmpty() && new SplitName(ImageNames.fileName(name)).isHeldOut();
    }

    /** Returns the name of an image's subfolder; empty if that is a split, or all have names such as "images". */
    String label(String name) {
        return hasClasses ? subfolder(name) : "";
    }

    private String subfolder(String name) {
        List<String> folders = folders(name);
        if (splitFolder(name) < folders.size() - 1) {
            return folders.get(folders.size() - 1);
        }
        return hasClassesAboveSplits ? aboveSplit(name) : "";
    }

    private String aboveSplit(String name) {
        int folder = splitFolder(name);
        return folder > 0 ? folders(name).get(folder - 1) : "";
    }

    private static Optional<Kind> ofFileName(String name) {
        return new SplitName(ImageNames.fileName(name)).kind();
    }

    private int splitFolder(String name) {
        List<String> folders = folders(name);
        return IntStream.range(0, folders.size())
                .filter(i -> isSplit(folders.subList(0, i), folders.get(i)))
                .findFirst()
                .orElse(-1);
    }

    /**
     * Returns whether a folder names a split. A name of several words, such as "test tube", counts as a class if most
     * sibling folders name no split.
     */
    private boolean isSplit(List<String> parent, String folder) {
        return hasKeyword(folder) && (!SEVERAL_WORDS.matcher(folder).matches() || !parentsOfClasses.contains(parent));
    }

    private static boolean hasKeyword(String folder) {
        return new SplitName(folder).kind().isPresent();
    }

    private static Set<List<String>> parentsOfClasses(List<String> images) {
        Map<List<String>, Set<String>> children = new HashMap<>();
        for (String image : images) {
            List<String> folders = folders(image);
            for (int i = 0; i < folders.size(); i++) {
                children.computeIfAbsent(folders.subList(0, i), any -> new HashSet<>())
                        .add(folders.get(i));
            }
        }
        children.values()
                .removeIf(names ->
                        2 * names.stream().filter(ImageSplits::hasKeyword).count() >= names.size());
        return children.keySet();
    }

    private static List<String> folders(String name) {
        List<String> parts = Arrays.asList(name.split("/", -1));
        return parts.subList(0, parts.size() - 1);
    }
}
