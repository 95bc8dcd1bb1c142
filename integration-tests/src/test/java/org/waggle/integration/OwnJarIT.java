package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Components in a jar of the user's are named in a recipe and trained with like any other. */
@Tag("slow")
class OwnJarIT {
    private static String jar = "";

    @TempDir
    private Path folder;

    @BeforeAll
    static void buildTheJar(@TempDir Path folder) throws IOException {
        try (Stream<Path> sources = Files.list(Path.of("src/test/own-jar/own"))) {
            jar = new UserJar(folder.resolve("own"))
                    .compile(sources.toList())
                    .ofPlugin("own.OwnPlugin")
                    .toString();
        }
    }

    @Test
    void anObjectiveOfAJarTrains() throws Exception {
        String recipe = Waggle.recipe(
                folder,
                "tiny.yaml",
                "objective:\n      type: watched\n      objective: cross-entropy",
                "objective:\n      type: own-scaled\n      factor: 2");
        Waggle.Outcome without = Waggle.run("check", recipe);
        assertThat(without.code()).isEqualTo(2);
        assertThat(without.err()).contains("Unknown objective type: own-scaled");

        RunFiles run = new RunFiles(folder.resolve("run"));
        try (WaggleProcess process =
                WaggleProcess.start(folder, "train", recipe, "--run", run.root().toString(), "--jars", jar)) {
            Waggle.Outcome outcome = process.outcome();
            assertThat(outcome.code()).as(outcome.err()).isZero();
        }
        assertThat(run.steps()).hasSize(7);
        assertThat(run.metrics().get(0).number("own/factor")).hasValue(2);
        // Twice the mean of -log p of a model that knows nothing of 14 tokens.
        assertThat(run.metrics().get(0).number("loss").orElseThrow()).isBetween(2 * 2.4, 2 * 2.9);
        assertThat(run.checkpoint(7)).exists();
    }

    @Test
    void theArchitectureOfTheManualAgreesWithTransformersAndReplacesTheBuiltInOne() throws Exception {
        ManualArchitecture neox = ManualArchitecture.build(folder);
        assertThat(neox.logProbabilities(neox.model())).containsExactly(ManualArchitecture.EXPECTED, within(2e-4));

        // Only the built-in architecture implements this setting.
        Path config = Path.of(neox.model(), "config.json");
        Files.writeString(config, Files.readString(config).replace("residual\": true", "residual\": false"));
        assertThat(neox.run(neox.model()).err()).contains("unsupported use_parallel_residual: false");
    }

    @Test
    @Tag("faults")
    void executorsInJvmsOfTheirOwnHaveTheJar() throws Exception {
        Path witnesses = Files.createDirectories(folder.resolve("witnesses"));
        String recipe = Waggle.recipe(
                folder,
                "tiny.yaml",
                "likeness: likeness",
                "likeness:\n    type: own-witness\n    folder: %s".formatted(witnesses));
        ManualArchitecture neox = ManualArchitecture.build(folder);
        neox.useIn(Path.of(recipe));
        List<String> command = List.of(
                "train",
                recipe,
                "--run",
                folder.resolve("run").toString(),
                "--jars",
                jar + "," + neox.jar(),
                "--conf",
                "spark.executor.memory=1g",
                "--set",
                "phases.warm-up.steps=1",
                "--set",
                "phases.grpo.steps=1");

        try (WaggleProcess process =
                WaggleProcess.on("local-cluster[2,1,1024]", folder, command.toArray(String[]::new))) {
            Waggle.Outcome outcome = process.outcome();
            assertThat(outcome.code()).as(outcome.err()).isZero();
            try (Stream<Path> judges = Files.list(witnesses)) {
                assertThat(judges.map(judge -> judge.getFileName().toString()))
                        .isNotEmpty()
                        .doesNotContain(String.valueOf(process.pid()));
            }
        }
        assertThat(neox.logProbabilities(folder.resolve("run").toString()))
                .isNotEqualTo(neox.logProbabilities(neox.model()));
    }

    @Test
    void aComponentOfEachAxisTrains() throws Exception {
        Path witnesses = Files.createDirectories(folder.resolve("witnesses"));
        Path recipe = Files.writeString(folder.resolve("own.yaml"), """
                models: {policy: {type: random-llama, alphabet: "0123456789+="}}
                task: {type: own-doubles, most: 99}
                rewards: {own: {type: own-witness, folder: %s}}
                evaluators:
                  own: {type: own-brevity, problems: 4, sampling: {max-tokens: 4}}
                engine: {lanes: 2, rollout-lanes: 2}
                phases:
                  - type: rl
                    steps: 2
                    problems: 4
                    allocator: {type: own-in-two-rounds, samples: 2}
                    sampler: {type: own-one-by-one, settings: {max-tokens: 4}}
                    composer: own-highest
                    advantage: {type: own-above-entropy, quantile: 0.2, threshold: 0}
                    selector: {type: own-first, count: 3}
                    objective: {type: own-scaled, factor: 2}
                    reference: none
                """.formatted(witnesses));
        RunFiles run = new RunFiles(folder.resolve("run"));

        Waggle.Outcome outcome =
                Waggle.run("train", recipe.toString(), "--run", run.root().toString(), "--jars", jar);

        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertThat(run.steps()).hasSize(2);
        assertThat(run.metrics().get(1).number("own/factor")).hasValue(2);
        assertThat(run.metrics().get(1).number("selected_ratio")).hasValue(0.75);
        assertThat(run.metrics().get(1).number("eval/own/tokens").orElseThrow()).isBetween(1.0, 4.0);
    }
}
