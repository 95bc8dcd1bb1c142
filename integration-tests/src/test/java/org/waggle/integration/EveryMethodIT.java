package org.waggle.integration;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.recipe.resolve.RecipeReader;
import org.waggle.common.recipe.yaml.RecipeWriter;
import org.waggle.common.spi.ComponentRegistry;
import org.waggle.common.storage.Storage;
import org.waggle.driver.run.resolve.RunResolutionContext;
import org.waggle.driver.train.phase.PhasePlugin;
import org.waggle.executor.BuiltinPlugin;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.flow.FlowPlugin;
import org.waggle.integration.component.RecordingObjective;
import org.yaml.snakeyaml.Yaml;

/** Every method that {@code waggle methods} lists makes an update on a chat model, and its loss sees all turns. */
@Tag("slow")
@ExtendWith(SharedSpark.class)
class EveryMethodIT {
    private static final ComponentRegistry COMPONENTS = ComponentRegistry.of(new BuiltinPlugin(), new PhasePlugin());
    private static final Storage STORAGE = new Storage(new Configuration());
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path RANDOM_MODEL =
            Path.of("../executor/src/test/resources/golden/models/llama-tied").toAbsolutePath();
    private static final int ROWS = 8;
    private static final int WARM_UP_STEPS = 20;

    /** All rows end with the same message, so a query that groups by that message alone merges them. */
    private static final String CONVERSATION = """
        [{"role": "system", "content": "Count."}, {"role": "user", "content": "Take %1$d."}, \
        {"role": "assistant", "content": "Took %1$d."}, {"role": "user", "content": "Add one."}]\
        """;

    private static final Pattern ALL_TURNS =
            Pattern.compile("(?s).*Count\\..+Take (\\d)\\..+Took \\1\\..+Add one\\..+");

    @AutoClose
    private static final ApprovingJudge TEACHER = new ApprovingJudge();

    @AutoClose
    private static final Tokenizer TOKENIZER = Tokenizer.open(RANDOM_MODEL);

    @TempDir
    private static Path folder;

    /** Fine-tunes the random model until it writes a digit and ends its turn: queries skip truncated completions. */
    @BeforeAll
    static void writeDataAndModel() throws IOException {
        writeRows("PROMPTS", row -> "\"answer\": \"%d\"".formatted(row + 1));
        writeRows("DEMONSTRATIONS", row -> reply("completion", row + 1));
        writeRows("PAIRS", row -> reply("chosen", row + 1) + ", " + reply("rejected", row));
        writeRows("LABELLED", row -> reply("completion", row + row % 2) + ", \"label\": " + (row % 2 == 1));
        writeRows("RATED", row -> reply("completion", row) + ", \"helpfulness\": 3, \"verbosity\": " + row % 5);
        train("warm-up", withPaths("""
            models: {policy: "%s"}
            task: DEMONSTRATIONS
            rewards: alternating
            evaluators: {}
            engine: {lanes: 1, threads-per-lane: 1, shards: 1, precision: float32}
            phases: [{type: sft, steps: %d, batch-size: 8, optimizer: {learning-rate: 0.02}}]
            """.formatted(RANDOM_MODEL, WARM_UP_STEPS)));
    }

    /** {@link DiffusionIT} and the parity suite train those for images. */
    static List<String> methods() {
        return COMPONENTS.methods().keySet().stream()
                .filter(method -> FlowPlugin.class.getResource("methods/" + method + ".yaml") == null)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("methods")
    void theWholeConversationReachesTheLoss(String method) throws IOException {
        RecordingObjective.drain();

        RunFiles run = train(method, withRecordedLoss(recipe(method)));

        List<String> texts = decoded(RecordingObjective.drain());
        assertThat(texts)
                .isNotEmpty()
                .allSatisfy(text -> assertThat(text).matches(ALL_TURNS).containsOnlyOnce("<|im_start|>system"));
        assertThat(texts.stream()
                        .map(text -> ALL_TURNS.matcher(text).replaceFirst("$1"))
                        .distinct())
                .as("conversations that were trained on")
                .hasSizeGreaterThan(1);
        assertThat(run.metrics().get(run.metrics().size() - 1).numbers().get("grad_norm"))
                .isPositive()
                .isFinite();
    }

    private static JsonNode recipe(String method) throws IOException {
        String cases = Files.readString(Path.of(Waggle.recipe(folder, "every-method.yaml", "", "")));
        ObjectNode needs = yaml(withPaths(cases)).withObjectProperty(method);
        String data = Map.of("sft", "DEMONSTRATIONS", "pairs", "PAIRS", "labelled", "LABELLED")
                .getOrDefault(phaseType(method), "PROMPTS");
        ObjectNode recipe = yaml(withPaths("""
            models: {policy: MODEL}
            task: %s
            rewards: {main: alternating}
            evaluators: {}
            engine: {lanes: 1, threads-per-lane: 1, rollout-lanes: 1, threads-per-rollout-lane: 1, shards: 1, precision: float32}
            """.formatted(data)));
        recipe.setAll(needs.withObjectProperty("recipe"));
        recipe.putArray("phases")
                .addAll(needs.withArrayProperty("before"))
                .add(needs.withObjectProperty("keys").put("type", method))
                .addAll(needs.withArrayProperty("after"))
                .forEach(phase -> shorten((ObjectNode) phase));
        return recipe;
    }

    private static void shorten(ObjectNode phase) {
        boolean samples = phaseType(phase.path("type").asText()).equals("rl");
        phase.put("steps", phase.path("steps").asInt(1)).put(samples ? "problems" : "batch-size", ROWS);
        if (samples) {
            phase.put("mini-batches", 1)
                    .put("epochs", 1)
                    .withObject("/sampler/settings")
                    .put("max-tokens", 6);
        }
    }

    private static String phaseType(String method) {
        return yaml(requireNonNull(COMPONENTS.methods().get(method)))
                .at("/keys/type")
                .asText();
    }

    /** Resolves the defaults first, so that the wrapped objective is the method's own. */
    private static String withRecordedLoss(JsonNode recipe) {
        RunResolutionContext context = new RunResolutionContext(
                STORAGE, SharedSpark.session().sparkContext().getConf());
        ObjectNode complete = yaml(new RecipeWriter(COMPONENTS)
                .write(new RecipeReader(COMPONENTS, context).read("method.yaml", recipe.toString(), List.of())));
        ObjectNode last =
                complete.withObject("/phases/" + (complete.path("phases").size() - 1));
        JsonNode objective = last.path("objective");
        last.putObject("objective").put("type", "recording").set("objective", objective);
        return complete.toPrettyString();
    }

    private static RunFiles train(String name, String recipe) throws IOException {
        return Waggle.trained(
                Files.writeString(folder.resolve(name + ".yaml"), recipe).toString(), folder.resolve(name));
    }

    private static List<String> decoded(List<TrainingSequence> sequences) {
        return sequences.stream()
                .map(sequence ->
                        TOKENIZER.decodeVerbatim(sequence.promptTokens()) + TOKENIZER.decodeVerbatim(sequence.tokens()))
                .toList();
    }

    private static String withPaths(String recipe) {
        Path model = new RunFiles(folder.resolve("warm-up"))
                .checkpoint(WARM_UP_STEPS)
                .resolve("policy");
        return recipe.replaceAll(
                        "PROMPTS|DEMONSTRATIONS|PAIRS|LABELLED|RATED",
                        "{type: dataset, path: '%s/$0.jsonl', held-out: 0}".formatted(folder))
                .replace("RANDOM_TEACHER", "'%s'".formatted(RANDOM_MODEL))
                .replace("SERVER", "'%s'".formatted(TEACHER.url()))
                .replace("MODEL", "'%s'".formatted(model));
    }

    private static void writeRows(String name, IntFunction<String> columns) throws IOException {
        Files.write(
                folder.resolve(name + ".jsonl"),
                IntStream.range(0, ROWS)
                        .mapToObj(row ->
                                "{\"prompt\": %s, %s}".formatted(CONVERSATION.formatted(row), columns.apply(row)))
                        .toList());
    }

    private static String reply(String column, int number) {
        return "\"%s\": [{\"role\": \"assistant\", \"content\": \"%d\"}]".formatted(column, number);
    }

    private static ObjectNode yaml(String text) {
        return JSON.valueToTree(new Yaml().<Object>load(text));
    }
}
