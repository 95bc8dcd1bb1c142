package org.waggle.research.judge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.Scores;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.StepContext;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.score.reward.judge.ChatServer;
import org.waggle.research.Specs;

/** The rewards that generate and filter an LLM judge's rubrics and critiques, with a scripted server. */
class GeneratedCritiquesTest {
    private static final Problem CHAT = new Problem("chat", "Add 4.", new Chat("""
        {"messages": [{"role": "system", "content": "Be brief."}, {"role": "user", "content": "Take 3."},
          {"role": "assistant", "content": "Done."}, {"role": "user", "content": "Add 4."}]}\
        """), "", Map.of());
    private static final String TRANSCRIPT = "System: Be brief.\n\nUser: Take 3.\n\nAssistant: Done.\n\nUser: Add 4.";
    private static final String PAIRWISE = "compares: true, verdict: grade";

    private static Completion completion(int sample, String text) {
        return new Completion(
                sample, new int[0], text, TokenTrace.untrained(0), StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
    }

    private static Group group(Problem problem, Completion... completions) {
        return new Group(
                new GroupId(1, 0, 0),
                problem,
                new int[0],
                0,
                new SamplingSettings(1, 0, 1, 0, 1),
                List.of(completions));
    }

    private static Group pair(String chosen, String rejected) {
        return group(
                CHAT,
                completion(0, chosen).with("label", "chosen"),
                completion(1, rejected).with("label", "rejected"));
    }

    /** Scores with a reward whose key {@code judge} calls the server, one request at a time. */
    private static Scores scores(ChatServer server, String keys, String judgeKeys, Group group) {
        String spec = "{type: %s, judge: %s}".formatted(keys, server.judge("concurrency: 1, " + judgeKeys));
        return Specs.reward(spec).score(group, StepContext.single(new Seed(1)));
    }

    private static ChatServer inTurn(String... replies) {
        Iterator<String> next = List.of(replies).iterator();
        return ChatServer.saying(text -> next.next());
    }

    /** Returns a field of the stored critiques. */
    private static List<String> stored(Scores scores, String field) throws JsonProcessingException {
        JsonNode json =
                new ObjectMapper().readTree(scores.remarks().get(0).columns().getOrDefault("critiques", "[]"));
        return json.findValuesAsText(field);
    }

    /** Grades 9 the reply that starts with a text, and 2 the other. */
    private static String preferring(String text, String prompt) {
        return prompt.contains("Reply 1:\n" + text) ? "9, 2" : "2, 9";
    }

    /** Writes the rubrics in turn. Given one, it prefers 7 if it has "exact", 8 if "large", else the first reply. */
    private static ChatServer rubrics(String... rubrics) {
        Iterator<String> next = List.of(rubrics).iterator();
        return ChatServer.saying(text -> {
            if (text.contains("Better reply:")) {
                return next.next();
            }
            return preferring(text.contains("exact") ? "7" : text.contains("large") ? "8" : "", text);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void aCritiqueRecordsWhetherTheJudgeSawTheImages(boolean showsImages, int marked) throws JsonProcessingException {
        Group text = pair("7", "8");
        Problem pictured = ProblemImages.with(CHAT, List.of(new byte[] {'B', 'M'}));
        Group group = group(pictured, text.completions().toArray(Completion[]::new));
        try (ChatServer server = ChatServer.saying(prompt -> "9, 2")) {
            Scores scores = scores(server, "critiques, samples: 1", PAIRWISE + ", shows-images: " + showsImages, group);

            assertThat(stored(scores, "prompt")).singleElement().asString().contains("User: [image]\nTake 3.");
            assertThat(stored(scores, "images")).hasSize(marked).allMatch("true"::equals);
        }
    }

    @Test
    void aRubricIsKeptOnlyIfItRecoversTheLabelInBothOrders() throws JsonProcessingException {
        try (ChatServer server =
                rubrics("Principle: large", "Principle: vague", "<think>Hm.</think>Hard rule: exact")) {
            Scores scores = scores(server, "open-rubrics", "criteria: true, " + PAIRWISE, pair("7", "8"));

            assertThat(scores.values()).containsExactly(1, 1);
            assertThat(stored(scores, "completion")).containsExactly("Hard rule: exact", "9, 2", "2, 9");
            assertThat(stored(scores, "prompt"))
                    .allSatisfy(
                            prompt -> assertThat(prompt).contains(TRANSCRIPT).doesNotContain("Better reply"));
            assertThat(stored(scores, "prompt").get(0))
                    .as("the rubric's prompt")
                    .doesNotContain("7", "8");
            assertThat(server.texts())
                    .filteredOn(text -> text.contains(TRANSCRIPT + "\n\nBetter reply:\n7\n\nWorse reply:\n8"))
                    .hasSize(3);
        }
    }

    @Test
    void aFlippedLabelOrACopiedCompletionGivesNoRubric() throws JsonProcessingException {
        String chosen = "7 is the exact sum of three and four, as anyone can check.";
        try (ChatServer server = rubrics("exact", "Says: " + chosen.toUpperCase(Locale.ROOT) + " exact")) {
            for (Group pair : List.of(pair("8", "7"), pair(chosen, "8"))) {
                Scores scores = scores(server, "open-rubrics, attempts: 1", "criteria: true, " + PAIRWISE, pair);

                assertThat(scores.values()).containsExactly(0, 0);
                assertThat(stored(scores, "prompt")).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"open-rubrics,'criteria: true, compares: true'", "critiques,'compares: true'"})
    void aJudgeWithoutAnyVerdictFailsInsteadOfScoringZero(String type, String keys) {
        try (ChatServer server = ChatServer.saying(text -> "Hard to say")) {
            assertThat(scores(server, type, keys, pair("7", "8")).remarks())
                    .allSatisfy(remark -> assertThat(remark.failure())
                            .startsWith("Cannot read the judge's verdict: its last line is 'Hard to say'"));
        }
    }

    @Test
    void aJudgeThatAlwaysPrefersTheFirstReplyIsCorrectInOneOrder() throws JsonProcessingException {
        try (ChatServer server = ChatServer.saying(text -> "Principles: order.\n9, 2")) {
            Scores scores =
                    scores(server, "critiques, samples: 2", "reasoning: principles, " + PAIRWISE, pair("7", "8"));

            assertThat(scores.values()).containsExactly(0.5, 0.5);
            assertThat(stored(scores, "prompt").get(stored(scores, "kept").indexOf("true")))
                    .contains(TRANSCRIPT, "Reply 1:\n7", "list the principles");
            assertThat(stored(scores, "correct")).containsExactlyInAnyOrder("true", "false");
        }
    }

    @Test
    void easyPairsAreSkippedAndHardOnesGetAHintThatIsNotStored() throws JsonProcessingException {
        try (ChatServer server = ChatServer.saying(text -> preferring(text.contains("Hint:") ? "7" : "8", text))) {
            Scores easy = scores(server, "critiques, hint: true, skip-easy: true", PAIRWISE, pair("8", "7"));
            Scores hard = scores(server, "critiques, hint: true, skip-easy: true", PAIRWISE, pair("7", "8"));

            assertThat(stored(easy, "kept")).containsExactly("false", "false", "false");
            assertThat(hard.values()).containsExactly(0, 0);
            assertThat(stored(hard, "kept"))
                    .containsExactly("false", "false", "false", "true")
                    .isEqualTo(stored(hard, "hinted"));
            assertThat(stored(hard, "prompt")).noneMatch(prompt -> prompt.contains("Hint:"));
        }
    }

    @Test
    void aColdStartKeepsOnlyCorrectReasoningInTheRequestedFormat() throws JsonProcessingException {
        Problem wrong = new Problem("sum", "3+4=", "", Map.of("label", "false"));
        try (ChatServer server = inTurn(
                "<think>Accuracy 1.</think>\n<answer>no</answer>", "no", "<think>Fine.</think><answer>yes</answer>")) {
            Scores scores = scores(server, "critiques", "reasoning: think", group(wrong, completion(0, "8")));

            assertThat(stored(scores, "correct")).containsExactly("true", "true", "false");
            assertThat(stored(scores, "kept")).containsExactly("true", "false", "false");
            assertThat(server.texts().get(0)).endsWith("between <answer> and </answer>, only yes or no.");
        }
    }

    @Test
    @Tag("slow")
    void theMetaRewardOverrulesAMajorityOfPoorCritiques() {
        String[] votes = {"Guess.\nno", "Checked.\nyes", "Checked, but unsure", "Guess.\nno", "Guess.\nno"};
        Map.of("0.25", 1.0, "0.5", 0.5, "1", 0.25).forEach((keep, expected) -> {
            try (ChatServer server = inTurn(votes)) {
                String keys = "meta-votes, meta: {type: regex, pattern: Checked}, keep: " + keep;

                assertThat(scores(server, keys, "votes: 5", group(CHAT, completion(0, "7")))
                                .values())
                        .containsExactly(expected);
            }
        });
    }

    @Test
    void theMetaRewardSeesTheJudgesPromptAndShuffledVotesReturnToTheirCompletions() {
        try (ChatServer server = ChatServer.saying(text -> preferring("7", text));
                ChatServer meta = ChatServer.saying(text -> "yes")) {
            Scores scores =
                    scores(server, "meta-votes, meta: " + meta.judge(""), "votes: 6, " + PAIRWISE, pair("7", "8"));

            assertThat(scores.values()).containsExactly(new double[] {8 / 9.0, 1 / 9.0}, within(1e-12));
            assertThat(meta.texts()).hasSize(6).allMatch(text -> text.contains(TRANSCRIPT + "\n\nReply 1:"));
        }
    }

    @Test
    void stepsAreLabelledByMajorityAndAMatchingVerificationIsKept() throws JsonProcessingException {
        String consensus = "3+4 is 7.\n**Step 1:** Correct.\n7+2 is 9.\nStep 2: incorrect\nVerdict: no";
        try (ChatServer server = inTurn(
                "Step 1: correct\nStep 2: correct\nyes",
                "Step 1: correct\nyes",
                "Step 1: incorrect\nStep 2: incorrect\nno",
                consensus,
                "Step 1: correct\nStep 2: correct\nyes")) {
            Scores scores = scores(
                    server,
                    "process-judge, step-weight: 0.4",
                    "votes: 5, separator: \"\\n\"",
                    group(CHAT, completion(0, "7\n\n8")));

            // The second vote lacks a step; two of the other four are a tie.
            assertThat(scores.steps()[0]).containsExactly(0.75, 0.5);
            assertThat(scores.values()).containsExactly(0.4 / 2);
            assertThat(stored(scores, "completion")).containsExactly(consensus);
            assertThat(stored(scores, "prompt").get(0)).contains(TRANSCRIPT, "Step 1: 7\nStep 2: 8");
        }
    }

    @Test
    void aVerificationWithoutStepLabelsFailsOnlyItsCompletion() {
        try (ChatServer server = inTurn("yes", "Step 1: correct\nyes")) {
            Scores scores = scores(
                    server, "process-judge", "separator: ';'", group(CHAT, completion(0, "8"), completion(1, "7")));

            assertThat(scores.values()).containsExactly(Double.NaN, 1);
            assertThat(scores.remarks().get(0).failure()).startsWith("Cannot read the judge's step labels");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        open-rubrics             | compares: true                 | Invalid judge.criteria: false (must be true
        open-rubrics             | criteria: true                 | Invalid judge.compares: false (must be true
        open-rubrics             | criteria: true, compares: true | Missing value: chosen and rejected (use this
        critiques                | votes: 1                       | Missing value: label (use this reward in a score
        critiques                | criteria: true                 | Invalid judge.criteria: true (must be false; for
        critiques                | separator: x                   | Invalid judge.separator: x (must be empty; for
        meta-votes, meta: random | votes: 1                       | Invalid judge.votes: 1 (must be > 1
        process-judge            | votes: 1                       | Invalid judge.separator: '' (must separate
        process-judge            | separator: x, verdict: grade   | Invalid judge.verdict: grade (must be yes-no)
        critiques | reasoning: think, prompt: '{question}{completion}' | Invalid prompt: {question}{completion} (must contain {verdict}
        """)
    void unsuitableJudgesAndDataAreRefused(String keys, String judgeKeys, String message) {
        try (ChatServer server = inTurn()) {
            assertThatThrownBy(() -> scores(server, keys, judgeKeys, group(CHAT, completion(0, "7"))))
                    .isInstanceOf(RunException.class)
                    .hasMessageStartingWith(message);
        }
    }
}
