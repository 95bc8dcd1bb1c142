package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.integration.DataPreview.GRPO;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.driver.cli.Said;

/** Small, made-up rows in the layouts of published programming datasets. JSON is written with single quotes. */
@ExtendWith(SharedSpark.class)
@EnabledOnOs(OS.LINUX)
@Tag("slow")
class CodeDatasetsIT {
    private static final String CODE = "rewards={code: code}";
    private static final String MIXED = "rewards={math: math, code: code}";
    private static final String MATH_ROW = "{'question': 'Halve 8.', 'answer': '4', 'tests': null}";
    private static final String CODE_ROW = "{'question': 'Write f.', 'answer': null, 'tests': 'assert f() == 1'}";

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    private String published(String name) throws IOException {
        Path file = Files.copy(Path.of("src/test/resources/code-datasets", name), folder.resolve(name));
        return "{path: '%s', held-out: 0}".formatted(file);
    }

    private List<String> warnings() {
        return data.warnings().stream()
                .map(warning -> warning.name() + " " + warning.line())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            code-contests | 2 | description (prompt)
            livecodebench | 2 | question_content (prompt)
            open-r1       | 2 | gold_standard_solution (passed to the reward)
            evalplus      | 4 | plus_input (passed to the reward)
            leetcode      | 4 | prompt (code_setup)
            kodcode       | 4 | \\n\\ndef scale_value(x):
            """)
    void aPublishedLayoutNeedsNoSettingAsJsonOrAsParquet(String name, int rows, String shown) throws IOException {
        String task = published(name + ".jsonl");

        for (String each : List.of(task, data.asParquet(name + ".jsonl", "rows.parquet"))) {
            assertThat(data.shown(each, GRPO, CODE)).contains("%d rows: %1$d to train on".formatted(rows), shown);
            assertThat(warnings()).isEmpty();
        }
    }

    @Test
    void aNoteInTheSummaryNamesItsSettingInPlainWords() throws IOException {
        assertThat(data.shown(published("evalplus.jsonl"), GRPO, CODE))
                .contains("(for that, use --set models.policy.prompts=plain)");
    }

    @Test
    void theStarterCodeFollowsTheQuestion() throws IOException {
        String task = data.file(
                "a.jsonl",
                "{'question': 'Add.', 'starter_code': 'def plus(a):', 'input_output': {'fn_name': 'plus', 'inputs': [[1]], 'outputs': [2]}}");

        assertThat(data.shown(task, GRPO, CODE)).contains("Add.\\n\\ndef plus(a):");
        assertThat(warnings()).isEmpty();
    }

    @Test
    void aTestedNameThatThePromptLacksIsAddedToIt() throws IOException {
        assertThat(data.shown(published("kodcode.jsonl"), GRPO, CODE, "task.columns={prompt: question}"))
                .contains("\\n\\nYour code must define `scale_value`.<|im_end|>");
        assertThat(warnings()).isEmpty();

        String task = data.file(
                "a.jsonl", "{'prompt': [{'role': 'user', 'content': 'Add.'}], 'tests': 'assert f(g()) == 1'}");
        assertThat(data.shown(task, GRPO, CODE)).contains("Add.\\n\\nYour code must define `f` and `g`.<|im_end|>");
        assertThatThrownBy(() -> data.shown(task, GRPO, CODE, "task.preprocessing=trl"))
                .hasMessageContaining("a.jsonl line 1: its tests need the name 'f'");
    }

    @Test
    void aColumnThatTheRewardDoesNotReadIsReported() throws IOException {
        String task = data.file(
                "a.jsonl", "{'question': 'Write f.', 'tests': 'assert f() == 1', 'more_tests': ['f(1)', 'f(2)']}");

        assertThat(data.shown(task, GRPO, CODE)).contains("tests (passed to the reward)", "more_tests (unused)");
        assertThat(warnings()).singleElement().asString().contains("columns that are not read: more_tests (");
    }

    @Test
    void onePromptForRowsWithDifferentTestsOrAnswersIsReported() throws IOException {
        data.shown(
                published("leetcode.jsonl"),
                GRPO,
                CODE,
                "task.columns={prompt: prompt}",
                "rewards.code.check-references=false");
        assertThat(warnings()).anyMatch(line -> line.contains("4 of 4 rows share one prompt, such as 'import math"));

        String[] rows = IntStream.range(0, 20)
                .mapToObj(i -> "{'prompt': 'Solve%s.', 'answer': '%d'}".formatted(i == 0 ? " it" : "", i))
                .toArray(String[]::new);
        data.shown(data.file("a.jsonl", rows), GRPO, "rewards={math: math}");
        assertThat(warnings()).singleElement().asString().contains("repeated-prompts", "19 of 20 rows");
    }

    @Test
    void mathematicsAndCodeShareATable() throws IOException {
        assertThat(data.shown(published("eurus.jsonl"), GRPO, MIXED))
                .contains("5 rows: 5 to train on", "rewards: code scores 2 rows, math scores 3 rows");
        assertThat(warnings()).isEmpty();
        assertThat(data.shown(data.file("a.jsonl", MATH_ROW, CODE_ROW), GRPO, MIXED))
                .contains("rewards: code scores 1 row, math scores 1 row");
        assertThat(warnings()).isEmpty();
    }

    @Test
    void theTestsOfACodeRowAreNotShownAsAnAnswerOfMathematics() throws IOException {
        String task =
                data.file("a.jsonl", "{'question': 'Add.', 'ground_truth': {'inputs': ['1 2'], 'outputs': ['3']}}");

        assertThat(data.shown(task, GRPO, MIXED)).contains("ground truth: ").doesNotContain("as math reads it");
    }

    @Test
    void theRewardCommandScoresAMixedTableAndRefusesALineWithoutAReward() {
        String lines = """
                {"completion": "4", "reward_model": {"ground_truth": "4"}}
                {"completion": "print(input())", "reward_model": {"ground_truth": {"inputs": ["1"], "outputs": ["1"]}}}
                {"completion": "4"}
                """;

        Said said = Said.to(lines, "reward", "rewards: {math: math, code: code}");

        assertThat(said.out()).containsSubsequence("{\"code\":null,\"math\":1.0}", "{\"code\":1.0,\"math\":null}");
        assertThat(said.err()).contains("Cannot score line 3: none of the rewards code, math applies");
    }

    @Test
    void theRewardOptionTakesSeveralRewardsByName() throws IOException {
        Waggle.Outcome checked = Waggle.run(
                "check",
                "--model",
                data.model().toString(),
                "--data",
                Path.of("src/test/resources/code-datasets/eurus.jsonl")
                        .toAbsolutePath()
                        .toString(),
                "--set",
                "task.held-out=0",
                "--reward",
                "{math: math, code: {type: code}}");

        assertThat(checked.out()).contains("rewards: code scores 2 rows, math scores 3 rows");
    }

    @Test
    void aRowWithoutARewardAndARewardWithoutARowAreReported() throws IOException {
        String task = data.file("a.jsonl", MATH_ROW, "{'question': 'Hello?', 'answer': '', 'tests': ''}");

        assertThatThrownBy(() -> data.shown(task, GRPO, MIXED))
                .hasMessageContaining("a.jsonl line 2: none of the rewards code, math applies");
        assertThat(data.shown(task, GRPO, MIXED, "task.invalid=drop")).contains("1 dropped as invalid (1: none of");
        assertThat(data.refusals()).anyMatch(line -> line.contains("the reward code is skipped on all rows"));
    }

    @Test
    void referencesRunAtTheSameTimeAndADroppedRowKeepsItsLine() throws IOException {
        String[] rows = IntStream.range(0, 8)
                .mapToObj(i -> ("{'question': 'Write f %d.', 'tests': 'assert f() == 0',"
                                + " 'solution': 'import time\\ndef f(): time.sleep(1); return %d'}")
                        .formatted(i, i == 5 ? 9999 : 0))
                .toArray(String[]::new);
        String task = data.file("a.jsonl", rows);
        AtomicLong most = new AtomicLong();
        ScheduledExecutorService counter = Executors.newSingleThreadScheduledExecutor();
        Future<?> unused = counter.scheduleAtFixedRate(
                () -> most.accumulateAndGet(runningReferences(), Math::max), 0, 100, TimeUnit.MILLISECONDS);
        try {
            assertThat(data.shown(task, GRPO, CODE, "rewards.code.sandbox.concurrency=8"))
                    .contains("7 to train on", "its reference solution fails", "a.jsonl line 6");
        } finally {
            counter.shutdownNow();
        }
        assertThat(most.get()).isGreaterThan(1);
    }

    private static long runningReferences() {
        return Thread.getAllStackTraces().values().stream()
                .filter(stack ->
                        Stream.of(stack).anyMatch(frame -> frame.getClassName().endsWith("ReferenceRun")))
                .count();
    }
}
