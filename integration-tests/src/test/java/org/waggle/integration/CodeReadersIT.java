package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.waggle.integration.DataPreview.GRPO;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which columns the user's Python code counts as reading. JSON is written with single quotes. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class CodeReadersIT {
    private static final String CODE = """
            def add(a: int) -> int:
                '''Adds one.

                Args:
                    a: A number.
                '''
                return a + 1

            def last(content):
                return content.split()[-1]

            class Game:
                def reset(self, %s**row):
                    return None

            def reward(completions, %s**kwargs):
                return [len(last(c[0]["content"])) + %s for c in completions]
            """;

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    private Path code(String ofReset, String ofReward, String term) throws IOException {
        return Files.writeString(folder.resolve("own.py"), CODE.formatted(ofReset, ofReward, term));
    }

    private List<String> refusals(String column, String... overrides) throws IOException {
        String row =
                "{'question':'Is the kettle %d good?','%s':'It broke after %1$d days, and nobody answered my letters.','answer':'no'}";
        data.shown(
                data.file(
                        "a.jsonl",
                        IntStream.range(2, 8)
                                .mapToObj(i -> row.formatted(i, column))
                                .toArray(String[]::new)),
                GRPO,
                overrides);
        return data.refusals();
    }

    @Test
    void onlyAnEnvironmentThatReceivesTheRowMayReadItsPassage() throws IOException {
        Path file = code("", "", "0");
        String tools = "environment={type: trl, file: '%s', tools: [add]}".formatted(file);
        String reward = "rewards.r={type: trl, file: '%s', function: reward}".formatted(file);

        assertThat(refusals("review", tools, "rewards.r=exact-match"))
                .singleElement()
                .asString()
                .contains("review");
        assertThat(refusals("review", tools, reward)).singleElement().asString().contains("review");
        assertThat(refusals("review", tools.replace("tools: [add]", "factory: Game")))
                .isEmpty();
    }

    @Test
    void marksOfTestRowsStopARunAlthoughItsEnvironmentGetsThem() throws IOException {
        String task =
                data.file("a.jsonl", "{'prompt':'Play 1.','usage':'train'}", "{'prompt':'Play 2.','usage':'test'}");

        data.shown(
                task,
                GRPO,
                "task.held-out=marked",
                "environment={type: trl, file: '%s', factory: Game}".formatted(code("", "", "0")));

        assertThat(data.refusals()).singleElement().asString().contains("usage", "seems to mark splits");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''         | 0                          | 1
        'content,' | 0                          | 0
        ''         | len(kwargs["content"])     | 0
        ''         | len(kwargs.get("content")) | 0
        """)
    void aKeyOfMessagesIsAColumnOnlyAsAnArgument(String parameter, String term, int stops) throws IOException {
        String reward = "rewards.r={type: trl, file: '%s', function: reward}".formatted(code("", parameter, term));

        assertThat(refusals("content", reward)).hasSize(stops).allMatch(text -> text.contains("content"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''       | seed  | 2 to train on, 1 held out, 1 dropped as held out elsewhere
        'id,'    | seed  | 3 to train on, 1 held out
        'split,' | seed  | 3 to train on, 1 held out
        ''       | index | 3 to train on, 1 held out
        """)
    void idsAndSplitsTellProblemsApartOnlyIfTheEnvironmentNamesThemOrNothingElseCould(
            String parameter, String column, String counts) throws IOException {
        String row = "{'prompt':'Play.','%s':%d,'id':%d,'created_at':'2024-01-0%3$d','split':'%s'}";
        String task = data.file(
                "a.jsonl",
                row.formatted(column, 7, 1, "train"),
                row.formatted(column, 8, 2, "train"),
                row.formatted(column, 9, 3, "train"),
                row.formatted(column, 7, 4, "test"));
        String game = "environment={type: trl, file: '%s', factory: Game}".formatted(code(parameter, "", "0"));

        assertThat(data.shown(task, GRPO, game, "task.held-out=marked")).contains(counts);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''    | 2 to train on, 1 held out, 1 dropped as held out elsewhere
        'id,' | 3 to train on, 1 held out
        """)
    void anUnreadIdDoesNotTellTheRepeatsOfAPromptApartIfPromptsDiffer(String parameter, String counts)
            throws IOException {
        String row = "{'prompt':'Spell %s.','id':%d,'split':'%s'}";
        String task = data.file(
                "a.jsonl",
                row.formatted("cat", 1, "train"),
                row.formatted("dog", 2, "train"),
                row.formatted("dog", 3, "train"),
                row.formatted("cat", 4, "test"));
        String game = "environment={type: trl, file: '%s', factory: Game}".formatted(code(parameter, "", "0"));

        assertThat(data.shown(task, GRPO, game, "task.held-out=marked")).contains(counts);
    }

    @Test
    void aCountHoldsOutEveryRepeatOfAPromptThatHasOnlyAnId() throws IOException {
        String task = data.file(
                "a.jsonl",
                IntStream.range(0, 30)
                        .mapToObj(i -> "{'prompt':'Spell %d.','id':%d}".formatted(i % 10, i))
                        .toArray(String[]::new));
        String game = "environment={type: trl, file: '%s', factory: Game}".formatted(code("", "", "0"));

        assertThat(data.shown(task, GRPO, game, "task.held-out=2")).contains("24 to train on, 6 held out");
    }
}
