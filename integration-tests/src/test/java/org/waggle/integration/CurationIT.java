package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.integration.LetterPairs.ensemble;
import static org.waggle.integration.LetterPairs.reward;
import static org.waggle.integration.LetterPairs.scoring;
import static org.waggle.integration.LetterPairs.trained;
import static org.waggle.integration.LetterPairs.training;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Reward model ensembles, and {@code waggle curate}. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class CurationIT {
    private static final Path CHAT_MODEL =
            Path.of("../executor/src/test/resources/golden/models/llama-tied").toAbsolutePath();

    @TempDir
    private Path folder;

    @Test
    void anEnsembleFindsItsOwnErrorsAndFlippedLabels() throws IOException {
        LetterPairs letters = new LetterPairs(folder, 1);
        List<String> members = List.of("a", "b", "c");
        List<String> phases = new ArrayList<>();
        members.forEach(member -> phases.add(training(member, 40, 64, "")));
        phases.add(scoring("test", letters.write("test", 512, 0), 512, ensemble(members)));
        Path run = letters.train("run", letters.write("train", 1024, 0), members, phases);

        Misranked pairs = new Misranked(LetterPairs.pairs(run, "test"));
        assertThat(pairs.auroc(Misranked.column("bald"))).isGreaterThanOrEqualTo(0.65);
        assertThat(new Misranked(LetterPairs.pairsOfOneMember(run, "test")).auroc(Misranked.column("bald"), 10))
                .as("at equal margin of one member")
                .isGreaterThan(0.5);

        String scorer =
                ensemble(members.stream().map(member -> trained(run, member)).toList());
        Curated.Noise noise = letters.curate(letters.write("noisy", 200, 0.2), "curated", "--reward", scorer)
                .noise();
        // Flipping at random has a precision of 0.2, and leaves more noise than it found.
        assertThat(noise.precision()).isGreaterThan(0.7);
        assertThat(noise.recall()).isGreaterThan(0.5);
        assertThat(noise.kept()).isEqualTo(1);
    }

    private static String conversation(int id, String chosen, String rejected) {
        return """
            {"id": %d, "prompt": [{"role": "system", "content": "Count."}, {"role": "user", "content": "Take %1$d."}, \
            {"role": "assistant", "content": "Took."}, {"role": "user", "content": "Add one."}], \
            "chosen": [{"role": "assistant", "content": "%s"}], "rejected": [{"role": "assistant", "content": "%s"}]}\
            """.formatted(id, chosen, rejected);
    }

    private Path trainedWithLora(String name, String task) throws IOException {
        Path recipe = Files.writeString(folder.resolve(name + ".yaml"), """
            models: {rm: {path: '%s', adapter: lora}}
            task: %s
            engine: {lanes: 1, threads-per-lane: 1, shards: 1, precision: float32}
            phases: [{type: reward-model, steps: 4, batch-size: 8, optimizer: {learning-rate: 0.01, schedule: {warm-up: 0}}}]
            """.formatted(CHAT_MODEL, task));
        Waggle.trained(recipe.toString(), folder.resolve(name));
        return folder.resolve(name);
    }

    @Test
    void curatedConversationsKeepTheirColumnsAndTrainAModel() throws IOException {
        List<String> rows = IntStream.range(0, 8)
                .mapToObj(id -> id == 5 ? conversation(id, "no", "yes") : conversation(id, "yes", "no"))
                .toList();
        String data = "{path: '%s', held-out: 0}".formatted(Files.write(folder.resolve("pairs.jsonl"), rows));

        Curated curated = Curated.run(data, folder.resolve("out"), "--reward", reward(trainedWithLora("first", data)));

        List<JsonNode> kept = curated.rows("kept");
        assertThat(kept).extracting(row -> row.path("id").asInt()).containsExactly(0, 1, 2, 3, 4, 5, 6, 7);
        assertThat(kept)
                .allMatch(row -> row.at("/chosen/0/content").asText().equals("yes")
                        && row.path("prompt").size() == 4);
        assertThat(kept.get(5).at("/curation/action").asText()).isEqualTo("flipped");
        assertThat(curated.printed()).containsPattern("flipped +1 +12.5%");
        // A new head scores both sides alike, so without margins the first loss would be ln 2.
        RunFiles second = new RunFiles(trainedWithLora("second", curated.task().replaceFirst("\\{", "{held-out: 0, ")));
        assertThat(second.metrics().get(0).number("loss").orElseThrow()).isGreaterThan(Math.log(2) + 0.01);
    }

    private static String votes(String letter) {
        return "{type: regex, pattern: %s}".formatted(letter);
    }

    @Test
    void whatTrainingWouldNotReadStopsTheJob() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        String row = "{\"prompt\": \"Who won %d?\", \"chosen\": \"r\", \"rejected\": \"x\","
                + " \"chronicle\": \"In that year the cup went to team number %1$d after a long final.\"}";
        Files.write(
                data.resolve("train.jsonl"),
                IntStream.range(0, 8).mapToObj(row::formatted).toList());
        String stated = "{path: '%s', columns: {prompt: prompt, chosen: chosen, rejected: rejected}}".formatted(data);

        assertThat(Curated.tried(data.toString(), folder.resolve("a"), "--reward", votes("r"))
                        .err())
                .contains("Cannot curate the data: the model would not see column chronicle");
        assertThat(Curated.run(stated, folder.resolve("a"), "--reward", votes("r"))
                        .rows("kept"))
                .hasSize(8);
        Files.writeString(data.resolve("more.jsonl"), row.formatted(9));
        assertThat(Curated.tried(stated, folder.resolve("b"), "--reward", votes("r"))
                        .err())
                .contains("Cannot curate the data: files that may hold rows are not read: more.jsonl");
    }

    @Test
    void everyRowIsAccountedFor() throws IOException {
        Path data = Files.writeString(folder.resolve("pairs.jsonl"), """
            {"prompt": "q", "chosen": "gr", "rejected": "x"}
            {"prompt": "q", "chosen": "r", "rejected": "gj"}
            {"prompt": "q", "chosen": "g", "rejected": "rj"}
            {"prompt": "q", "chosen": "g"}
            """);
        String[] rewards = {"--reward", votes("r"), "--gold", votes("g"), "--judge", votes("j")};
        String dropping = "{path: '%s', invalid: drop}".formatted(data);
        Path out = folder.resolve("out");

        assertThat(Curated.tried(data.toString(), out, rewards).err()).contains("Invalid row", "pairs.jsonl line 4");
        Curated curated = Curated.run(dropping, out, rewards);

        assertThat(curated.rows("kept"))
                .extracting(row -> row.path("chosen").asText() + ": "
                        + row.at("/curation/reason").asText())
                .containsExactly(
                        "gr: gold and the reward confirm the label", "gj: gold and the judge contradict the label");
        assertThat(curated.rows("kept").get(0).path("curation").has("judge"))
                .as("the judge was called")
                .isFalse();
        assertThat(curated.rows("dropped"))
                .extracting(row -> row.at("/curation/reason").asText())
                .containsExactly("no other reward agrees with gold", "the row is invalid, tied or empty");
        assertThat(out.resolve("summary.json")).content().contains("\"pairs\" : 1");
        assertThat(Curated.tried(dropping, out, rewards).err()).contains("it is not empty");
    }

    @Test
    void pairsThatAskAQuestionOfTheHeldOutOrTestFilesAreDropped() throws IOException {
        String row = "{\"system\": \"%s\", \"prompt\": \"q%d\", \"chosen\": \"r\", \"rejected\": \"x\"}";
        Path data = Files.createDirectory(folder.resolve("prefs"));
        Files.write(
                data.resolve("train.jsonl"),
                List.of(row.formatted("Brief", 1), row.formatted("Brief", 2), row.formatted("Brief", 3)));
        Files.writeString(data.resolve("validation.jsonl"), row.formatted("Brief", 1));
        Files.writeString(data.resolve("test.jsonl"), row.formatted("Kind", 3));

        Curated curated = Curated.run(data.toString(), folder.resolve("out"), "--reward", votes("r"));

        assertThat(curated.rows("kept"))
                .extracting(kept -> kept.path("prompt").asText())
                .containsExactly("q2");
        assertThat(curated.rows("dropped"))
                .extracting(dropped -> dropped.at("/curation/reason").asText())
                .hasSize(2)
                .containsOnly("the held-out or test data ask the same question");
    }

    @Test
    void rowsThatAreMarkedAsHeldOutKeepTheirLabels() throws IOException {
        String row = "{\"prompt\": \"q%d\", \"chosen\": \"x\", \"rejected\": \"r\", \"split\": \"%s\"}";
        Path data = Files.write(
                folder.resolve("pairs.jsonl"),
                List.of(row.formatted(1, "test"), row.formatted(2, "train"), row.formatted(3, "validation")));
        Path alike = Files.write(folder.resolve("alike.jsonl"), List.of(row.formatted(1, "test")));

        Curated curated = Curated.run(data.toString(), folder.resolve("out"), "--reward", votes("r"));

        assertThat(curated.rows("kept"))
                .extracting(kept -> kept.path("chosen").asText() + " "
                        + kept.at("/curation/reason").asText())
                .containsExactly(
                        "x the row is held out", "r the reward contradicts the label", "x the row is held out");
        assertThat(curated.rows("kept").get(0).path("curation").properties())
                .extracting(field -> field.getValue().asText())
                .containsExactlyInAnyOrder("kept", "the row is held out", "1.0", "0.0");
        assertThat(Curated.run(alike.toString(), folder.resolve("all"), "--reward", votes("r"))
                        .printed())
                .contains("flipped");
    }
}
