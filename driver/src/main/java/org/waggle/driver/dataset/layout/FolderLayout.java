package org.waggle.driver.dataset.layout;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.waggle.driver.dataset.layout.DataFile.Use;
import org.waggle.driver.dataset.layout.DatasetCard.Config;
import org.waggle.driver.dataset.layout.DatasetCard.SplitFiles;
import org.waggle.driver.dataset.layout.SplitName.Kind;
import org.waggle.executor.prompt.task.DataFormat;

/**
 * Assigns the files of a dataset folder to splits: train is trained on; validation, else test, is held out. Without a
 * train split, the files that name no split are trained on.
 *
 * @param format the type of the data files
 * @param declared the configurations of the folder's dataset card
 */
public record FolderLayout(DataFormat format, List<Config> declared) {

    private static final Pattern METADATA = Pattern.compile(
            "(dataset[-_])?(infos?|dict|state|config|meta|metadata|manifest|stats|schema|croissant)\\.json|(readme|licen[cs]e)(\\.(md|txt))?|cache-\\w+\\.arrow",
            Pattern.CASE_INSENSITIVE);
    private static final List<String> DEFAULT_CONFIGS = List.of("default", "main", "all");
    /**
     * The suffixes of split names, in order of preference. UltraFeedback and UltraChat have one variant of each split
     * for each training stage.
     */
    private static final List<String> VARIANTS = List.of("", "_prefs", "_sft");

    /** The names of published splits that are no further training data. */
    static final String SIDE_NAMES = "train_(sft|prefs|gen)|unsupervised|unlabell?ed|prompt";

    /**
     * Further splits that Hub datasets publish: for another stage of training, without labels, or hh-rlhf's attacks.
     */
    private static final Pattern SIDE_SPLIT =
            Pattern.compile("(?s)(.*/)?((" + SIDE_NAMES + ")(/data)?-[0-9]{5}-of-|red-team-attempts/).*");

    /** Returns the files in the same order, each marked as trained on, held out or skipped. */
    public List<DataFile> assign(List<DataFile> files) {
        List<String> data = files.stream()
                .filter(file -> !isMetadata(file))
                .map(DataFile::name)
                .filter(format::fits)
                .toList();
        Optional<Config> config = config(data);
        Map<String, SplitName> splits = new HashMap<>();
        Function<String, SplitName> named = SplitName.among(data);
        for (String name : data) {
            config.map(chosen -> chosen.split(name, named))
                    .orElseGet(() -> Optional.of(named.apply(name)))
                    .ifPresent(split -> splits.put(name, split));
        }
        Map<SplitName, Use> uses = uses(Set.copyOf(splits.values()));
        return files.stream()
                .map(file -> {
                    SplitName split = splits.get(file.name());
                    return split == null
                            ? skipped(file, config)
                            : file.as(
                                    uses.getOrDefault(split, unread(file, split, config)),
                                    split.name().isEmpty() ? "" : split.name() + " split",
                                    split.name());
                })
                .toList();
    }

    /**
     * Marks the validation and test files among those that a pattern matches, or whose folders it matches, unless they
     * have a split already. If it matches no others, they are meant.
     *
     * @param names the path of each file below the folder that holds all matches
     */
    public static List<DataFile> assignMatches(List<DataFile> files, Function<DataFile, String> names) {
        Function<DataFile, SplitName> split =
                names.andThen(SplitName.among(files.stream().map(names).toList()));
        Predicate<DataFile> isHeldOut = file -> file.use() == Use.TRAIN
                && file.group().isEmpty()
                && split.apply(file).isHeldOut();
        if (files.stream().filter(file -> file.use() == Use.TRAIN).allMatch(isHeldOut)) {
            return files;
        }
        Map<SplitName, Use> uses =
                uses(files.stream().filter(isHeldOut).map(split).collect(Collectors.toSet()));
        return files.stream()
                .map(file -> {
                    SplitName own = split.apply(file);
                    return isHeldOut.test(file)
                            ? file.as(uses.getOrDefault(own, Use.OTHER_SPLIT), own.name() + " split", own.name())
                            : file;
                })
                .toList();
    }

    private Use unread(DataFile file, SplitName split, Optional<Config> config) {
        boolean isDeclared =
                config.filter(declared::contains).isPresent() && !split.name().isEmpty();
        return isDeclared
                        || split.isHeldOut()
                        || SIDE_SPLIT.matcher(file.name()).matches()
                ? Use.OTHER_SPLIT
                : Use.UNLISTED;
    }

    private DataFile skipped(DataFile file, Optional<Config> config) {
        if (isMetadata(file)) {
            return file.as(Use.NO_DATA, "metadata");
        }
        if (format.fits(file.name())) {
            return outside(file, config.orElseThrow());
        }
        // A configuration beside the default one may have another format.
        String other = config.filter(
                        chosen -> isDefault(chosen) && chosen.split(file.name()).isEmpty())
                .flatMap(chosen -> own(file))
                .map(Config::name)
                .orElse("");
        return file.as(Use.NO_DATA, "not " + format.name().toLowerCase(Locale.ROOT), other);
    }

    private Optional<Config> own(DataFile file) {
        return declared.stream()
                .filter(config -> config.split(file.name()).isPresent())
                .findFirst();
    }

    private static boolean isDefault(Config config) {
        return config.isDefault() || DEFAULT_CONFIGS.contains(config.name());
    }

    private DataFile outside(DataFile file, Config chosen) {
        Optional<Config> own = own(file);
        if (own.isPresent() && !isDefault(chosen)) {
            return file.as(
                    Use.OTHER_CONFIGURATION,
                    "configuration " + own.get().name(),
                    own.get().name());
        }
        // Without a card, each subfolder with splits is a configuration.
        boolean isListed = own.isPresent()
                || (declared.isEmpty()
                        && file.name().contains("/")
                        && SplitName.of(file.name()).kind().isPresent());
        return file.as(isListed ? Use.OTHER_SPLIT : Use.UNLISTED, "not in configuration " + chosen.name());
    }

    /** Whether a file describes the dataset, as its card or license does. */
    public static boolean isMetadata(DataFile file) {
        return METADATA.matcher(file.status().getPath().getName()).matches();
    }

    /**
     * Returns the dataset's default Hugging Face configuration (subset), or else its first. Only configurations whose
     * files were downloaded count.
     */
    private Optional<Config> config(List<String> data) {
        List<Config> present = declared.stream()
                .filter(config ->
                        data.stream().anyMatch(name -> config.split(name).isPresent()))
                .toList();
        return Stream.of(
                        present.stream().filter(Config::isDefault),
                        DEFAULT_CONFIGS.stream()
                                .flatMap(name -> present.stream()
                                        .filter(config -> config.name().equals(name))),
                        present.stream(),
                        undeclared(data))
                .flatMap(configs -> configs)
                .findFirst();
    }

    /**
     * Infers configurations without a dataset card: the subfolders that have a default configuration name and contain
     * splits.
     */
    private static Stream<Config> undeclared(List<String> data) {
        return DEFAULT_CONFIGS.stream()
                .filter(folder -> data.stream()
                        .anyMatch(name -> name.startsWith(folder + "/")
                                && SplitName.of(name).kind().isPresent()))
                .map(folder -> new Config(folder, true, List.of(new SplitFiles("", folder + "/**"))));
    }

    /** Chooses the splits to read, and returns whether each is trained on or held out. */
    public static Map<SplitName, Use> uses(Set<SplitName> splits) {
        List<SplitName> train = select(splits, Kind.TRAIN);
        List<SplitName> validation = select(splits, Kind.VALIDATION);
        Map<SplitName, Use> uses = new HashMap<>();
        splits.stream()
                .filter(split -> train.isEmpty() ? split.kind().isEmpty() : train.contains(split))
                .forEach(split -> uses.put(split, Use.TRAIN));
        (validation.isEmpty() ? select(splits, Kind.TEST) : validation).forEach(split -> uses.put(split, Use.HELD_OUT));
        return uses;
    }

    /**
     * Selects the splits of one kind, such as train. Returns only the split with the kind's standard name, or a known
     * variant of that name, if there is one. Otherwise returns all splits of the kind.
     */
    private static List<SplitName> select(Set<SplitName> splits, Kind kind) {
        return VARIANTS.stream()
                .map(variant -> new SplitName(kind.standardName() + variant))
                .filter(splits::contains)
                .findFirst()
                .map(List::of)
                .orElseGet(() -> splits.stream()
                        .filter(split -> split.kind().equals(Optional.of(kind)))
                        .toList());
    }
}
