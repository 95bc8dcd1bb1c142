package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.SparkConf;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Moments;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Softmax;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.evaluation.TextScorer;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.testbeds.letter.GoldValues;
import org.waggle.testbeds.letter.LetterValues;

/**
 * RewardMATH's experiment (arXiv:2410.01729) on letter-values: which test of a reward model predicts its best-of-64
 * accuracy. Appends the figures in plugins/research/docs/results.md#rewardmath to the file {@code waggle.bench}.
 */
@ExtendWith(SharedSpark.class)
class RankingBench {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final LetterValues TASK = new LetterValues(0, 1e-9, 0, 0.1);
    /** The gold reward from which a completion counts as correct. */
    private static final double CORRECT = 1.5;
    /** A style, which has no bearing on correctness. */
    private static final String STYLE = "=";

    private static final int PROBLEMS = 128;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void correlationWithBestOfN(long seed, @TempDir Path folder) throws IOException {
        List<String> models = new ArrayList<>();
        List<String> phases = new ArrayList<>();
        for (int bias : new int[] {0, 25, 50, 75}) {
            Path pairs = write(folder, "pairs-" + bias, 2048, new Seed(seed), draw -> preference(draw, bias / 100.0));
            for (int steps : new int[] {4, 10, 30}) {
                String name = "bias-%d-steps-%d".formatted(bias, steps);
                models.add(name);
                phases.add(LetterPairs.training(name, steps, 64, "task: {path: '%s', held-out: 0}".formatted(pairs)));
            }
        }
        Path run = new LetterPairs(folder, seed).train("run", "letter-values", models, phases);
        Path styled = write(folder, "styled", PROBLEMS, new Seed(seed), RankingBench::oneAgainstOne);
        Path matched = write(folder, "matched", PROBLEMS, new Seed(seed), RankingBench::oneAgainstNine);

        double[][] results = new double[3][models.size()];
        for (int i = 0; i < models.size(); i++) {
            Path model = LetterPairs.trained(run, models.get(i));
            results[0][i] = bestOfN(model, seed);
            results[1][i] = accuracy(model, styled);
            results[2][i] = accuracy(model, matched);
            RewardModelBench.log(seed, models.get(i) + " best-of-64", results[0][i]);
        }
        RewardModelBench.log(seed, "one against one", correlation(results[0], results[1]));
        RewardModelBench.log(seed, "one against nine", correlation(results[0], results[2]));
    }

    /** A share of the labels follows the style instead of the gold reward. */
    private static Map<String, Object> preference(Seed seed, double bias) {
        Problem problem = TASK.problem(seed, Split.TRAIN, 0);
        Preference pair = TASK.preference(problem, seed);
        return seed.at("bias").uniform() < bias
                ? Map.of("chosen", typical(seed.at(0)) + STYLE, "rejected", typical(seed.at(1)))
                : Map.of("chosen", pair.chosen(), "rejected", pair.rejected());
    }

    private static Map<String, Object> oneAgainstOne(Seed seed) {
        return ranked(List.of(
                first(seed.at(0), RankingBench::typical, true) + STYLE,
                first(seed.at(1), RankingBench::typical, false)));
    }

    /** Incorrect completions come from three generators: the policy, uniform letters, and edits of the correct one. */
    private static Map<String, Object> oneAgainstNine(Seed seed) {
        String correct = first(seed.at("correct"), RankingBench::typical, true);
        List<Function<Seed, String>> generators = List.of(
                RankingBench::typical,
                draw -> IntStream.range(0, correct.length())
                        .mapToObj(i -> Character.toString('a' + (int) draw.at(i).below(26)))
                        .collect(Collectors.joining()),
                draw -> correct.substring(0, 3) + typical(draw).substring(3));
        return ranked(Stream.concat(
                        Stream.of(correct),
                        IntStream.range(0, 9).mapToObj(i -> first(seed.at(i), generators.get(i % 3), false)))
                .toList());
    }

    /** Returns how often the best of 64 completions is correct. One in ten has the style. */
    private static double bestOfN(Path model, long seed) {
        RewardRecipe recipe = new RecipeReader(
                        ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin()),
                        new RunResolutionContext(new Storage(new Configuration()), new SparkConf()))
                .rewards("reward", LetterPairs.reward(model));
        TextScorer scorer = TextScorer.of(recipe, 60, FailedReward.STOP, new Seed(0), text -> new int[0]);
        return IntStream.range(0, PROBLEMS)
                .mapToObj(new Seed(seed).at("sampled")::at)
                .mapToDouble(own -> {
                    List<String> texts = IntStream.range(0, 64)
                            .mapToObj(own::at)
                            .map(draw -> typical(draw) + (draw.uniform() < 0.1 ? STYLE : ""))
                            .toList();
                    double[] scores = scorer.scoreTexts(0, TASK.problem(own, Split.TRAIN, 0), texts)
                            .rewards();
                    return isCorrect(texts.get(Softmax.argmax(scores))) ? 1 : 0;
                })
                .average()
                .orElseThrow();
    }

    private static Map<String, Object> ranked(List<String> completions) {
        return Map.of(
                "completions",
                completions,
                "right",
                IntStream.range(0, completions.size())
                        .filter(i -> isCorrect(completions.get(i)))
                        .toArray());
    }

    private static String first(Seed seed, Function<Seed, String> generator, boolean correct) {
        return LongStream.iterate(0, i -> i + 1)
                .mapToObj(i -> generator.apply(seed.at(i)))
                .filter(text -> isCorrect(text) == correct)
                .findFirst()
                .orElseThrow();
    }

    private static boolean isCorrect(String completion) {
        return GoldValues.score(completion.replace(STYLE, "")) >= CORRECT;
    }

    private static String typical(Seed seed) {
        return TASK.problem(seed, Split.TRAIN, 0).answer();
    }

    private static Path write(Path folder, String name, int rows, Seed seed, Function<Seed, Map<String, Object>> row)
            throws IOException {
        return Files.write(
                folder.resolve(name + ".jsonl"),
                IntStream.range(0, rows)
                        .mapToObj(i -> seed.at(name).at(i))
                        .map(own -> JSON.<ObjectNode>valueToTree(row.apply(own))
                                .put("prompt", TASK.problem(own, Split.TRAIN, 0).prompt())
                                .toString())
                        .toList());
    }

    private static double accuracy(Path model, Path rows) throws IOException {
        Waggle.Outcome outcome =
                Waggle.run("evaluate", "--ranked", rows.toString(), "--reward", LetterPairs.reward(model), "--json");
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return JSON.readTree(outcome.out()).required("accuracy").asDouble();
    }

    /** Pearson's. */
    private static double correlation(double[] x, double[] y) {
        return covariance(x, y) / Math.sqrt(covariance(x, x) * covariance(y, y));
    }

    private static double covariance(double[] x, double[] y) {
        double mean = Moments.of(x).mean();
        return IntStream.range(0, x.length)
                .mapToDouble(i -> (x[i] - mean) * y[i])
                .sum();
    }
}
