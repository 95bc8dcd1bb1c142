package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A run trains on the data, rewards and models that its user means, and leaves the user's files alone. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class ReplacedInputsIT {
    private static final String COMMON = """
            models: {policy: {type: random-llama, alphabet: '0123456789+=', hidden-size: 32, intermediate-size: 32, layers: 1}}
            engine: {lanes: 1, precision: float32}
            evaluators: {}
            checkpoints: {result: last}
            """;
    private static final String SAMPLER = "sampler: {settings: {max-tokens: 2}}";

    @TempDir
    private Path folder;

    private Path data;

    @BeforeEach
    void writeData() throws IOException {
        data = Files.write(
                Files.createDirectories(folder.resolve("project/data")).resolve("train.jsonl"),
                IntStream.range(0, 30)
                        .mapToObj(n -> "{\"prompt\": \"%d+1=\", \"answer\": \"%d\"}".formatted(n, n + 1))
                        .toList());
    }

    private Waggle.Outcome train(String run, String keys, String... flags) throws IOException {
        Path recipe = Files.writeString(folder.resolve("my.yaml"), COMMON + keys);
        return waggle(Stream.concat(
                        Stream.of("train", recipe.toString(), "--data=" + data, "--run=" + folder.resolve(run)),
                        Stream.of(flags))
                .toArray(String[]::new));
    }

    private static Waggle.Outcome waggle(String... arguments) {
        return Waggle.spark(SharedSpark.MASTER, arguments);
    }

    private static void assertEnds(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err() + outcome.out()).isZero();
    }

    @Test
    void aFolderThatHoldsOnlyTheUsersDataIsNotEmpty() throws IOException {
        assertThat(train("project", "phases: [{type: sft, steps: 1}]").err()).contains("it is not empty");
        assertThat(data).exists();
    }

    @Test
    void theDataFlagReplacesTheDatasetThatEveryPhaseNames() throws IOException {
        assertEnds(train("run", "phases: [{type: sft, steps: 1, batch-size: 4, task: gone.jsonl}]"));
        assertThat(folder.resolve("run/recipe.yaml")).content().doesNotContain("gone.jsonl");
    }

    @Test
    void aFlagThatNoPhaseWouldTrainOnIsRefused() throws IOException {
        assertThat(train("run", "phases: [{type: sft, task: a.jsonl}, {type: sft, task: b.jsonl}]")
                        .err())
                .contains("Cannot apply --data ", "no phase would train on it, since each has its own task");
        assertThat(train("run", "phases: [{type: grpo, rewards: exact-match}]", "--reward=math")
                        .err())
                .contains("Cannot apply --reward math: no phase would train on it, since each has its own rewards");
    }

    @Test
    void aRunDoesNotResumeWithAnotherTeacher() throws IOException {
        Path teacher = folder.resolve("teacher");
        assertEnds(train(
                "source", "phases: [{type: sft, steps: 2, batch-size: 4}]", "--save-steps=1", "--save-total-limit=2"));
        RunFiles source = new RunFiles(folder.resolve("source"));
        Files.move(source.checkpoint(1).resolve("policy"), teacher);
        assertEnds(train(
                "run",
                "phases: [{type: distillation, steps: 1, problems: 2, reference: {type: model, model: '%s'}, %s}]"
                        .formatted(teacher, SAMPLER)));
        String resume = "--resume=" + folder.resolve("run");
        assertEnds(waggle("train", resume, "--steps=2"));

        Files.move(teacher, folder.resolve("earlier"));
        Files.move(source.checkpoint(2).resolve("policy"), teacher);

        assertThat(waggle("train", resume, "--steps=3").err())
                .contains("the model " + teacher, "has other weights than the run has used so far");
        Files.delete(folder.resolve("run/frozen-models.json"));
        assertEnds(waggle("train", resume, "--steps=3"));
    }
}
