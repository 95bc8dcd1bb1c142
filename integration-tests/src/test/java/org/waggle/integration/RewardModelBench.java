package org.waggle.integration;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static org.waggle.integration.LetterPairs.ensemble;
import static org.waggle.integration.LetterPairs.reward;
import static org.waggle.integration.LetterPairs.scoring;
import static org.waggle.integration.LetterPairs.trained;
import static org.waggle.integration.LetterPairs.training;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.storage.Json;

/**
 * Appends the figures in plugins/research/docs/results.md#uncertainty and plugins/curation/docs/results.md#curation to
 * the file {@code waggle.bench}.
 */
@ExtendWith(SharedSpark.class)
class RewardModelBench {
    private static final List<String> MEMBERS = List.of("a", "b", "c", "d");
    private static final int TESTED = 1024;
    private static final int STRATA = 20;
    private static final int REVIEWED = 256;
    private static final double NOISE = 0.2;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void uncertainty(long seed, @TempDir Path folder) throws IOException {
        LetterPairs letters = new LetterPairs(folder, seed);
        String test = letters.write("test", TESTED, 0);
        List<String> phases = new ArrayList<>();
        MEMBERS.forEach(member -> phases.add(training(member, 40, 64, "")));
        phases.add(training("heads", 40, 64, "objective: {heads: 8}"));
        phases.add(scoring("of-ensemble", test, TESTED, ensemble(MEMBERS)));
        phases.add(scoring("of-heads", test, TESTED, reward("heads")));
        Path run = letters.train("run", letters.write("train", 1024, 0), with(MEMBERS, "heads"), phases);

        log(seed, "ensemble", LetterPairs.pairs(run, "of-ensemble"));
        log(seed, "member", LetterPairs.pairsOfOneMember(run, "of-ensemble"));
        log(seed, "heads", LetterPairs.pairs(run, "of-heads"));
    }

    private static void log(long seed, String ranker, List<Row> rows) throws IOException {
        Misranked pairs = new Misranked(rows);
        log(seed, ranker + " accuracy", pairs.accuracy());
        log(seed, ranker + " margin", pairs.auroc(Misranked::smallMargin));
        for (String column : List.of("bald", "disagreement")) {
            log(seed, ranker + " " + column, pairs.auroc(Misranked.column(column)));
            log(seed, ranker + " " + column + " at equal margin", pairs.auroc(Misranked.column(column), STRATA));
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void curation(long seed, @TempDir Path folder) throws IOException {
        LetterPairs letters = new LetterPairs(folder, seed);
        List<String> phases = new ArrayList<>();
        MEMBERS.forEach(member -> phases.add(training(member, 32, 64, "")));
        phases.add(training("gold", 24, 64, "task: " + letters.write("verified", 256, 0)));
        Path run = letters.train("scorers", letters.write("noisy", 2048, NOISE), with(MEMBERS, "gold"), phases);
        String members =
                ensemble(MEMBERS.stream().map(member -> trained(run, member)).toList());
        String noisy = letters.write("noisy", 2048, NOISE);
        Map<String, String> tasks = new TreeMap<>(Map.of("noisy", noisy, "clean", letters.write("clean", 2048, 0)));

        for (Curated curated : List.of(
                letters.curate(noisy, "strength", "--reward", members),
                letters.curate(noisy, "consistency", "--reward", members, "--gold", reward(trained(run, "gold"))))) {
            tasks.put(logNoise(seed, curated), curated.task());
        }
        logAccuracies(letters, tasks);
    }

    /** One round of review. The gold reward stands in for people, who label the review file or as many other pairs. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void review(long seed, @TempDir Path folder) throws IOException {
        LetterPairs letters = new LetterPairs(folder, seed);
        String noisy = letters.write("noisy", 2048, NOISE);
        Path run = letters.train(
                "scorers",
                noisy,
                List.of("main", "gold"),
                List.of(
                        training("main", 32, 64, ""),
                        training("gold", 24, 64, "task: " + letters.write("verified", 256, 0))));
        String main = "--reward=" + reward(trained(run, "main"));
        String gold = "--gold=" + reward(trained(run, "gold"));
        List<Curated> results =
                new ArrayList<>(List.of(letters.curate(noisy, "unreviewed", main, gold, "--review=" + REVIEWED)));
        for (Map.Entry<String, String> arm : Map.of("reviewed", "unreviewed/review.jsonl", "random", "noisy.jsonl")
                .entrySet()) {
            Path labels =
                    Files.write(folder.resolve(arm.getKey() + ".jsonl"), relabelled(folder.resolve(arm.getValue())));
            results.add(letters.curate(noisy, arm.getKey(), main, gold, "--verified=" + labels));
        }
        Map<String, String> tasks = new TreeMap<>();
        for (Curated curated : results) {
            tasks.put(logNoise(seed, curated), curated.task());
        }
        logAccuracies(letters, tasks);
    }

    private static List<String> relabelled(Path pairs) throws IOException {
        List<String> lines = new ArrayList<>();
        for (String line : Files.readAllLines(pairs).subList(0, REVIEWED)) {
            ObjectNode row = (ObjectNode) Json.parse(line);
            if (Curated.isMislabelled(row)) {
                row.set("rejected", row.replace("chosen", row.get("rejected")));
            }
            lines.add(row.toString());
        }
        return lines;
    }

    /** Logs a result under the name of its folder, and returns that name. */
    private static String logNoise(long seed, Curated curated) throws IOException {
        String name = curated.folder().getFileName().toString();
        Curated.Noise noise = curated.noise();
        log(seed, name + " precision", noise.precision());
        log(seed, name + " recall", noise.recall());
        log(seed, name + " remaining", noise.remaining());
        log(seed, name + " kept", noise.kept());
        return name;
    }

    /** Trains a reward model on each task, and tests it on correct labels. */
    private static void logAccuracies(LetterPairs letters, Map<String, String> tasks) throws IOException {
        String test = letters.write("test", TESTED, 0);
        List<String> phases = new ArrayList<>();
        tasks.forEach((name, task) -> phases.add(training(name, 32, 64, "task: " + task)));
        tasks.keySet().forEach(name -> phases.add(scoring("of-" + name, test, TESTED, reward(name))));
        Path run = letters.train("retrained", test, List.copyOf(tasks.keySet()), phases);
        for (String name : tasks.keySet()) {
            log(letters.seed(), name + " accuracy", new Misranked(LetterPairs.pairs(run, "of-" + name)).accuracy());
        }
    }

    private static List<String> with(List<String> models, String other) {
        return Stream.concat(models.stream(), Stream.of(other)).toList();
    }

    static void log(long seed, String name, double value) throws IOException {
        String line = String.format(Locale.ROOT, "%s\t%d\t%.4f%n", name, seed, value);
        Files.writeString(Path.of(System.getProperty("waggle.bench")), line, CREATE, APPEND);
    }
}
