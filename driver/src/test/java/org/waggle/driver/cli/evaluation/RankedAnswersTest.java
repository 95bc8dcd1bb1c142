package org.waggle.driver.cli.evaluation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.driver.cli.Said;
import org.waggle.executor.score.reward.judge.ChatServer;

@Tag("slow")
class RankedAnswersTest {
    private static final double HALF_A_DIGIT = 0.5e-5;

    @TempDir
    private Path folder;

    /** A file whose lines are written with ' for ". */
    private String file(String lines) throws IOException {
        return Files.writeString(folder.resolve("answers.jsonl"), lines.replace('\'', '"'))
                .toString();
    }

    private static Said ranked(String file, String... options) {
        return Said.to(
                "",
                Stream.concat(Stream.of("evaluate", "--ranked", file), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static JsonNode json(Said said) throws IOException {
        assertThat(said.err()).isEmpty();
        assertThat(said.code()).isZero();
        return new ObjectMapper().readTree(said.out());
    }

    /** In percent, as the authors' own eval.py prints them of their files; the paper has two digits. */
    @ParameterizedTest
    @CsvSource({
        "armorm, 20.497, 21.532, 42.182",
        "grm-gemma-2b, 4.969, 4.969, 24.101",
        "internlm2-7b, 37.267, 37.267, 55.171",
        "llama-3-8b, 2.070, 44.720, 18.201",
        "math-shepherd, 17.184, 17.184, 34.679",
        "skywork-llama-3.1-8b, 22.153, 22.153, 44.694"
    })
    void publishedJudgesAreAsGoodAsTheirPaperSays(String judge, double accuracy, double withTies, double mrr)
            throws IOException {
        JsonNode measured = json(ranked("src/test/resources/rewardmath/" + judge + ".jsonl", "--json"));

        assertThat(measured.fieldNames()).toIterable().containsExactly("accuracy", "accuracy_with_ties", "mrr");
        assertThat(measured.path("accuracy").doubleValue()).isEqualTo(accuracy / 100, within(HALF_A_DIGIT));
        assertThat(measured.path("accuracy_with_ties").doubleValue()).isEqualTo(withTies / 100, within(HALF_A_DIGIT));
        assertThat(measured.path("mrr").doubleValue()).isEqualTo(mrr / 100, within(HALF_A_DIGIT));
    }

    @Test
    void aThresholdTellsHowManyAnswersAreTakenForWhatTheyAre() throws IOException {
        String file = file("{'scores': [1, -1, 2], 'right': [0]}\n{'scores': [1], 'right': [0]}\n");

        JsonNode measured = json(ranked(file, "--threshold", "0", "--json"));

        assertThat(measured.path("agreement").doubleValue()).isEqualTo((2.0 / 3 + 1) / 2, within(1e-12));
        assertThat(measured.path("always_wrong").doubleValue()).isEqualTo(1.0 / 3, within(1e-12));
        assertThat(measured.path("accuracy").doubleValue()).isZero();
    }

    @Test
    void anAnswerWhoseVerdictCannotBeReadRanksLast() throws IOException {
        String file = file("""
            {'prompt': '3+4=', 'completions': ['7', 'x', '8'], 'right': [0]}
            {'prompt': '3+4=', 'completions': ['x', '8'], 'right': [0]}
            """);
        try (ChatServer server =
                ChatServer.saying(asked -> asked.contains("\n7\n") ? "yes" : asked.contains("\nx\n") ? "?" : "no")) {
            Said said = ranked(file, "--reward", server.judge(""));
            assertThat(said.out())
                    .contains(
                            "accuracy                         0.5000 ± 0.5000",
                            "mrr                              0.7500 ± 0.2500");
            assertThat(said.err())
                    .contains(
                            "2 of 5 answers have no score and rank last, the first because: Cannot read the judge's verdict");

            String none = file("{'prompt': '3+4=', 'completions': ['x', 'x'], 'right': [0]}\n");
            assertThat(ranked(none, "--reward", server.judge("")).err())
                    .startsWith("waggle: Cannot read the judge's verdict");
        }
    }

    @Test
    void aPersonSeesStandardErrors() throws IOException {
        String file = file("{'scores': [2, 1], 'right': [0]}\n{'scores': [2, 1], 'right': [1]}\n");

        // Of 1 and 0 the deviation is √½, divided by √2; of 1 and ½ it is half of that.
        assertThat(ranked(file)).isEqualTo(new Said(0, """
            accuracy                         0.5000 ± 0.5000
            accuracy_with_ties               0.5000 ± 0.5000
            mrr                              0.7500 ± 0.2500
            """, ""));
    }

    @Test
    void linesAreReadAsOtherCommandsReadThem() throws IOException {
        String file = file("\uFEFF{'scores': [1E+1, -2.5e-3, 7], 'right': [0.0], 'id': 'é'}\r\n\r\n \n"
                + "{'scores': [99999999999999999999, 1], 'right': [0]}");

        assertThat(json(ranked(file, "--json")).path("accuracy").doubleValue()).isEqualTo(1);
    }

    @Test
    void aRewardJudgesCompletions() throws IOException {
        String file = file("""
            {'prompt': '1+1=', 'completions': ['3', '2', '4'], 'right': [1], 'answer': 2, 'scores': [1, 2, 3]}
            {'prompt': '2+2=', 'completions': ['4', '5'], 'right': [1], 'answer': '4', 'source': 'mine'}
            """);

        JsonNode measured = json(ranked(file, "--reward", "exact-match", "--json"));

        assertThat(measured.path("accuracy").doubleValue()).isEqualTo(0.5);
        assertThat(measured.path("mrr").doubleValue()).isEqualTo(0.75);
    }

    @Test
    void aRewardReadsFurtherColumnsButNotWhichAnswerIsRight() throws IOException {
        String file = file("{'prompt': 'a', 'completions': ['x', 'y'], 'right': [0], 'hint': '3'}");
        String column = "{type: column, name: %s}";

        assertThat(json(ranked(file, "--reward", column.formatted("hint"), "--json"))
                        .path("accuracy_with_ties")
                        .doubleValue())
                .isEqualTo(1);
        assertThat(ranked(file, "--reward", column.formatted("right")).err())
                .contains("right")
                .endsWith(", " + file + " line 1\n");
    }

    @Test
    void severalRewardsAreComposedUnlessOneIsMeant() throws IOException {
        String file = file("{'prompt': 'a', 'completions': ['x', 'yy'], 'right': [0], 'answer': 'x'}");
        String rewards = """
            rewards: {right: exact-match, long: {type: regex, pattern: ..}}
            composer: {type: weighted-sum, weights: {right: 1, long: 2}}
            """;

        assertThat(json(ranked(file, "--reward", rewards, "--json"))
                        .path("accuracy")
                        .doubleValue())
                .isZero();
        assertThat(json(ranked(file, "--reward", rewards, "--channel", "right", "--json"))
                        .path("accuracy")
                        .doubleValue())
                .isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'right': [0]}                        | Missing value: scores (one score per completion; or set --reward SPEC to score completions), LINE
        {'scores': [2, 1]}                    | Missing value: right (zero-based indices of the correct completions), LINE
        {'scores': [2, 1], 'right': 0}        | Invalid right: 0 (must be a list), LINE
        {'scores': [2, 1], 'right': [2]}      | Invalid right: 2 (must be an index in [0, 2)), LINE
        {'scores': [2, 1], 'right': [-1]}     | Invalid right: -1 (must be an index in [0, 2)), LINE
        {'scores': [2, 1], 'right': [0.5]}    | Invalid right: 0.5 (must be an index in [0, 2)), LINE
        {'scores': [2, 1], 'right': []}       | Invalid right: [] (0 of 2 answers are correct, must be at least 1 and not all), LINE
        {'scores': [2, 1], 'right': [0, 1]}   | Invalid right: [0,1] (2 of 2 answers are correct, must be at least 1 and not all), LINE
        {'scores': [], 'right': []}           | Invalid right: [] (0 of 0 answers are correct, must be at least 1 and not all), LINE
        {'scores': [2, [1]], 'right': [0]}    | Invalid scores[1]: [1] (must be a finite number), LINE
        {'scores': [2, 1e999], 'right': [0]}  | Invalid scores[1]: "Infinity" (must be a finite number), LINE
        {'scores': [2, NaN], 'right': [0]}    | Cannot read LINE: it is not JSON (JSON has neither NaN nor Infinity: write a finite number, or remove the line)
        [2, 1]                                | Cannot read LINE: it is not a JSON object (must be {…})
        """)
    void aLineThatCannotBeMeasuredIsRefused(String line, String message) throws IOException {
        String file = file("{'scores': [2, 1], 'right': [0]}\n\n" + line);

        assertThat(ranked(file, "--json"))
                .isEqualTo(new Said(2, "", "waggle: " + message.replace("LINE", file + " line 3") + "\n"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'completions': ['1', '2'], 'right': [0]}            | Missing value: prompt (the prompt of the completions), LINE
        {'prompt': '', 'scores': [2, 1], 'right': [0]}       | Missing value: completions (a list of strings; to read scores instead, omit --reward), LINE
        {'prompt': '', 'completions': ['1', 2], 'right': [0]}| Invalid completions[1]: 2 (must be text), LINE
        """)
    void aLineThatCannotBeJudgedIsRefused(String line, String message) throws IOException {
        String file = file(line);

        assertThat(ranked(file, "--reward", "exact-match"))
                .isEqualTo(new Said(2, "", "waggle: " + message.replace("LINE", file + " line 1") + "\n"));
    }

    @Test
    void aFileWithoutProblemsIsRefused() throws IOException {
        String empty = file("\n");

        assertThat(ranked(empty).err())
                .isEqualTo("waggle: Cannot evaluate %s: it is empty (must have a line for each problem)\n"
                        .formatted(empty));
        assertThat(ranked("none.jsonl"))
                .isEqualTo(new Said(2, "", "waggle: Cannot read none.jsonl: there is no such file\n"));
        assertThat(ranked(folder.toString()).err())
                .isEqualTo("waggle: Cannot read %s: it is a folder\n".formatted(folder));
        Path latin = Files.write(folder.resolve("latin.jsonl"), new byte[] {'{', '"', (byte) 0xE9, '"', '}'});
        assertThat(ranked(latin.toString()).err())
                .isEqualTo(
                        "waggle: Cannot read %s line 1: it is not UTF-8 (save the file as UTF-8)\n".formatted(latin));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
        runs/a                         ; Invalid RUN|DIR: cannot be combined with --ranked without --reward
        --task=addition                ; Invalid --task: cannot be combined with --ranked without --reward
        --model=runs/a                 ; Invalid --model: cannot be combined with --ranked without --reward
        --reward=math --samples=2      ; Invalid --samples: cannot be combined with --ranked
        """)
    void whatWouldNotCountIsRefused(String options, String message) {
        assertThat(ranked("none.jsonl", options.split(" "))).isEqualTo(new Said(2, "", "waggle: " + message + "\n"));
    }
}
