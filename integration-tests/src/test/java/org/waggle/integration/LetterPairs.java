package org.waggle.integration;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.data.Preference;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.executor.prompt.task.Query;
import org.waggle.testbeds.letter.GoldValues;
import org.waggle.testbeds.letter.LetterValues;

/** Preference files of the letter-values testbed, and tiny reward models trained on them. */
record LetterPairs(Path folder, long seed) {
    private static final String MODEL =
            "{type: random-llama, alphabet: '=abcdefghijklmnopqrstuvwxyz', max-positions: 16,"
                    + " layers: 1, hidden-size: 32, intermediate-size: 64}";

    /**
     * Writes pairs in TRL's format, labelled by the gold reward but for a share of flips, and returns them as a task.
     */
    String write(String name, int pairs, double noise) throws IOException {
        LetterValues task = new LetterValues(noise, 1e-9, 0, 0.1);
        Seed own = new Seed(seed).at(name);
        List<String> lines = LongStream.iterate(0, i -> i + 1)
                .boxed()
                .flatMap(i -> {
                    Problem problem = task.problem(own, Split.TRAIN, i);
                    Preference pair = task.preference(problem, own.at(i));
                    return GoldValues.score(pair.chosen()) == GoldValues.score(pair.rejected())
                            ? Stream.empty()
                            : Stream.of("{\"prompt\": \"%s\", \"chosen\": \"%s\", \"rejected\": \"%s\"}"
                                    .formatted(problem.prompt(), pair.chosen(), pair.rejected()));
                })
                .limit(pairs)
                .toList();
        return "{path: '%s', held-out: 0}".formatted(Files.write(folder.resolve(name + ".jsonl"), lines));
    }

    /** Returns a phase that trains a reward model. */
    static String training(String model, int steps, int batchSize, String keys) {
        return "{type: reward-model, name: %s, model: %1$s, steps: %d, batch-size: %d, optimizer: {learning-rate: 1e-2, beta2: 0.95, schedule: {warm-up: 4}}, %s}"
                .formatted(model, steps, batchSize, keys);
    }

    /** Returns a phase that scores the pairs of a task. */
    static String scoring(String name, String task, int pairs, String reward) {
        return "{type: score, steps: 1, name: %s, model: policy, task: %s, problems: %d, sampler: {settings: {max-tokens: 8}}, rewards: {reward: %s}}"
                .formatted(name, task, pairs, reward);
    }

    static String reward(Object model) {
        return "{type: model, model: '%s'}".formatted(model);
    }

    static String ensemble(List<?> models) {
        return "{type: ensemble, members: %s}"
                .formatted(models.stream().map(LetterPairs::reward).toList());
    }

    /** Runs phases, and returns the run folder. */
    Path train(String name, String task, List<String> models, List<String> phases) throws IOException {
        String recipe = """
            seed: %d
            models: {%s}
            task: %s
            rewards: gold-values
            evaluators: {}
            engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1,
              micro-batch-tokens: 4096, gradient-checkpointing: false, precision: float32}
            phases: %s
            """.formatted(
                        seed,
                        Stream.concat(models.stream(), Stream.of("policy"))
                                .map(model -> model + ": " + MODEL)
                                .collect(Collectors.joining(", ")),
                        task,
                        phases);
        Waggle.trained(Files.writeString(folder.resolve(name + ".yaml"), recipe).toString(), folder.resolve(name));
        return folder.resolve(name);
    }

    /** Returns the folder of a model that a run has trained. */
    static Path trained(Path run, String model) {
        try (Stream<Path> found = Files.find(run.resolve("checkpoints"), 2, (path, any) -> path.endsWith(model))) {
            return found.max(Comparator.naturalOrder()).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the {@code rollout_pairs} of a phase. */
    static List<Row> pairs(Path run, String phase) {
        return pairs(run, phase, "reward");
    }

    /** The same, with the margins of the ensemble's first member. */
    static List<Row> pairsOfOneMember(Path run, String phase) {
        return pairs(run, phase, "from_json(extra['judge/reward'], 'array<double>')[0]");
    }

    private static List<Row> pairs(Path run, String phase, String reward) {
        String rollouts = """
            SELECT run, step, phase, group_id, sample, problem_id, prompt, chat, answer, completion, stop_reason, extra,
              %s AS reward
            FROM parquet.`%s` WHERE phase = '%s'
            """.formatted(reward, run.resolve("rollouts"), phase);
        SparkSession session = SharedSpark.session().newSession();
        session.conf().set("spark.sql.shuffle.partitions", "1");
        return session.sql(Query.over(rollouts, "TABLE rollout_pairs")).collectAsList();
    }

    /** Curates a task into a folder. */
    Curated curate(String task, String name, String... options) {
        return Curated.run(task, folder.resolve(name), options);
    }
}
