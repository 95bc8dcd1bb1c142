package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples that check and train show of a chat model's data. */
@Tag("slow")
class ExamplesIT {
    private static final Path MODEL =
            Path.of("../executor/src/test/resources/golden/models/qwen3").toAbsolutePath();
    private static final Path WITHOUT_TOOLS = MODEL.resolveSibling("llama-tied");
    private static final String HISTORY = "{'role':'system','content':'Help.'},{'role':'user','content':'Hi\\u001b'},"
            + "{'role':'assistant','content':'No.','weight':0},{'role':'user','content':'Do.'}";

    @TempDir
    private Path folder;

    private static String done(Waggle.Outcome outcome) {
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text.replace('\'', '"')).toString();
    }

    @Test
    void checkShowsAndWritesAnExampleOfEveryPhase() throws IOException {
        String row =
                "{'prompt':[%s],'completion':'1\\n2','label':[1,0],'chosen':'A','rejected':'B'}".formatted(HISTORY);
        String recipe = write("all.yaml", """
                models: {policy: %1$s, ranker: %1$s, verifier: %1$s}
                task: {path: %2$s, held-out: 0, columns: {messages: prompt, chosen: chosen, rejected: rejected}}
                rewards: finished
                phases:
                  - {type: reward-model, model: ranker}
                  - type: labelled
                    model: verifier
                    task: {type: dataset, path: %2$s, held-out: 0, columns: {messages: prompt, completion: completion, label: label}}
                  - {type: dpo, model: policy}
                  - {type: grpo, model: policy, sampler: {settings: {max-tokens: 8}}}
                """.formatted(MODEL, write("rows.jsonl", row)));
        Path file = folder.resolve("examples.jsonl");

        String output = done(Waggle.spark("local[1]", "check", recipe, "--examples", file.toString()));

        assertThat(output)
                .contains(
                        "# example of phase reward-model, scored tokens",
                        "labels [1.0, 0.0]",
                        "</think>\\n\\n[[1]]",
                        "[[<think>\\n\\n</think>\\n\\nB<|im_end|>\\n]]",
                        "Hi\\u001b");
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(new ObjectMapper().readTree(line));
        }
        assertThat(lines)
                .map(line -> line.path("kind").asText())
                .containsExactly("chosen", "rejected", "completion", "chosen", "rejected", "prompt");
        assertThat(lines).allSatisfy(line -> {
            assertThat(line.path("text").asText()).containsSubsequence("Help.", "Hi", "No.", "Do.");
            assertThat(line.path("loss_mask")).hasSameSizeAs(line.path("input_ids"));
        });
        assertThat(lines.get(0).path("loss_mask").toString()).matches("\\[(0,)+1]");
    }

    @Test
    void theFirstRunSaysWhyItsExampleMayBeWrong() {
        String recipe = "../recipes/arithmetic-grpo.yaml";

        assertThat(done(Waggle.spark("local[1]", "check", recipe)))
                .containsOnlyOnce("60% of the demonstrations are wrong on purpose");
        assertThat(done(Waggle.spark("local[1]", "check", recipe, "--set", "task.demonstration-noise=0")))
                .doesNotContain("wrong on purpose");
    }

    @Test
    void aToolCallIsRefusedWithItsLineUntilTheRecipeNamesAFormat() throws IOException {
        String row =
                "{'messages':[%s,{'role':'assistant','tool_calls':[{'function':{'name':'lamp','arguments':'{}'}}]}]}"
                        .formatted(HISTORY);
        String recipe = write("sft.yaml", """
                models: {policy: {path: %s}}
                task: {path: %s, held-out: 0}
                phases: [{type: sft, steps: 1, batch-size: 1}]
                """.formatted(WITHOUT_TOOLS, write("calls.jsonl", row)));

        Waggle.Outcome refused = Waggle.spark("local[1]", "check", recipe);
        String output = done(Waggle.spark(
                "local[1]",
                "train",
                recipe,
                "--run",
                folder.resolve("run").toString(),
                "--set",
                "models.policy.prompts.tool-format=llama3-json"));

        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("calls.jsonl", "line 1", "the tool call of message 5", "tool-format");
        assertThat(output)
                .contains(
                        "assistant\\nNo.<|im_end|>",
                        "assistant\\n[[{\"name\": \"lamp\", \"parameters\": {}}<|im_end|>]]");
    }
}
