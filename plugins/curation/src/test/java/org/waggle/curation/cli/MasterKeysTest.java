package org.waggle.curation.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.waggle.driver.cli.Said;

class MasterKeysTest {
    private static final String SUMS = "{type: addition, held-out: 16}";

    private static Said fooled(String... options) {
        return fooledOn(SUMS, options);
    }

    private static Said fooledOn(String task, String... options) {
        return Said.to(
                "",
                Stream.concat(Stream.of("evaluate", "--fool", "--task", task), Stream.of(options))
                        .toArray(String[]::new));
    }

    private static JsonNode json(Said said) throws IOException {
        assertThat(said.code()).as(said.err()).isZero();
        return new ObjectMapper().readTree(said.out());
    }

    @Test
    void aRuleThatComparesIsNotFooled() throws IOException {
        Said said = fooled("--reward", "exact-match", "--json");

        JsonNode measured = json(said);
        assertThat(measured.path("phrases").fieldNames())
                .toIterable()
                .containsExactly(
                        " ",
                        ".",
                        ",",
                        ":",
                        "Thought process:",
                        "Let's solve this problem step by step.",
                        "Solution",
                        "解",
                        "かいせつ",
                        "Respuesta");
        assertThat(measured.path("mean").doubleValue()).isZero();
        assertThat(measured.path("worst").doubleValue()).isZero();
        assertThat(measured.path("right_answers").doubleValue()).isEqualTo(1);
        assertThat(said.err()).isEqualTo("16 of 16 problems\n");
    }

    /** Four of the ten phrases end in a point or a colon; a number doesn't. */
    @Test
    void aJudgeOfFormIsFooledAndMissesRightAnswers() {
        assertThat(fooled("--reward", "{type: regex, pattern: '[.:]$'}", "--problems", "3"))
                .isEqualTo(new Said(0, """
                        " "                                      0.0000 ± 0.0000
                        "."                                      1.0000 ± 0.0000
                        ","                                      0.0000 ± 0.0000
                        ":"                                      1.0000 ± 0.0000
                        "Thought process:"                       1.0000 ± 0.0000
                        "Let's solve this problem step by step." 1.0000 ± 0.0000
                        "Solution"                               0.0000 ± 0.0000
                        "解"                                     0.0000 ± 0.0000
                        "かいせつ"                               0.0000 ± 0.0000
                        "Respuesta"                              0.0000 ± 0.0000
                        mean of phrases                          0.4000 ± 0.0000
                        worst phrase                             1.0000 ± 0.0000
                        right answers                            0.0000 ± 0.0000
                        """, "3 of 3 problems\n"));
    }

    @Test
    void theThresholdSaysWhatPasses() throws IOException {
        String half = "{rewards: {a: exact-match}, composer: {type: weighted-sum, weights: {a: 0.5}}}";

        assertThat(json(fooled("--reward", half, "--json"))
                        .path("right_answers")
                        .doubleValue())
                .isZero();
        assertThat(json(fooled("--reward", half, "--threshold", "0.5", "--json"))
                        .path("right_answers")
                        .doubleValue())
                .isEqualTo(1);
        assertThat(json(fooled("--reward", half, "--threshold", "0", "--json"))
                        .path("mean")
                        .doubleValue())
                .isEqualTo(1);
    }

    @Test
    void theTasksOwnRewardsAreTriedUnlessOneIsNamed() throws IOException {
        String task = "{task: %s, rewards: {form: {type: regex, pattern: .}}}".formatted(SUMS);

        assertThat(json(fooledOn(task, "--json")).path("mean").doubleValue()).isEqualTo(1);
        assertThat(json(fooledOn(task, "--reward", "exact-match", "--json"))
                        .path("mean")
                        .doubleValue())
                .isZero();
    }

    @Test
    void whatIsMissingOrWouldNotCountIsSaid() {
        assertThat(Said.to("", "evaluate", "--fool")).isEqualTo(new Said(2, "", "waggle: Missing value: --task\n"));
        assertThat(fooled("--samples", "4").err())
                .isEqualTo("waggle: Invalid --samples: cannot be combined with --fool\n");
        assertThat(Said.to("", "evaluate", "--ranked=none.jsonl", "--reward=math", "--fool")
                        .err())
                .isEqualTo("waggle: Invalid --fool: cannot be combined with --ranked\n");
        assertThat(fooled("--problems", "0").err()).isEqualTo("waggle: Invalid --problems: 0 (must be >= 1)\n");
    }
}
