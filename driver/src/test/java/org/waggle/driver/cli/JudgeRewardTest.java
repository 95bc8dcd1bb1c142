package org.waggle.driver.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.waggle.common.data.Problem;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.StepContext;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.driver.run.evaluation.TextScorer;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.reward.judge.ChatServer;

/** A judge that answers in words, behind a server; what its words are worth doesn't depend on where they come from. */
@Tag("slow")
class JudgeRewardTest {
    private static final Problem SUM = new Problem("sum", "3+4=", "7", Map.of());
    private static final int SECONDS = 300;

    private static ScoredGroup judged(FailedReward whenFailed, long seed, String spec, String... texts) {
        RewardRecipe recipe = RecipeOptions.parts().rewards("SPEC", spec);
        ChannelWorker channels =
                new ChannelWorker(recipe.channels(), SECONDS, whenFailed, StepContext.single(new Seed(seed)));
        return new TextScorer(
                        new ScoreWorker(channels, new Guarded<>("composer", recipe.composer(), SECONDS)),
                        text -> new int[0])
                .scoreTexts(0, SUM, List.of(texts));
    }

    private static double[] scores(String spec, String... texts) {
        return judged(FailedReward.STOP, 1, spec, texts).rewards();
    }

    private static String extra(ScoredGroup group, int place, String name) {
        return group.group().completions().get(place).extra().getOrDefault(name, "");
    }

    @Test
    void itsWordsDecideAndAreKept() {
        try (ChatServer server = ChatServer.saying(text -> text.contains("Reply:\n7") ? "Seven.\nYes." : "no")) {
            ScoredGroup said = judged(FailedReward.STOP, 1, server.judge(""), "7", "8");
            assertThat(said.rewards()).containsExactly(1, 0);
            assertThat(extra(said, 0, "judge/judge")).isEqualTo("Seven.\nYes.");
            assertThat(extra(said, 1, "judge/judge")).isEqualTo("no");
            assertThat(server.texts().get(0)).isEqualTo("""
                            Is it right?

                            Problem:
                            3+4=

                            Right answer:
                            7

                            Reply:
                            7

                            Say why in a few sentences. End with a line that has only yes or no.""");
            // One vote is greedy.
            assertThat(server.asked().get(0)).contains("\"model\":\"m\"", "\"temperature\":0.0", "\"max_tokens\":2048");
        }
    }

    @Test
    void theReferenceAnswerCanBeLeftOut() {
        try (ChatServer server = ChatServer.saying(text -> "yes")) {
            scores(server.judge("shows-answer: false"), "8");
            assertThat(server.texts()).singleElement().asString().doesNotContain("7");
        }
    }

    @Test
    void noCompletionFillsAPlaceOfTheTemplate() {
        try (ChatServer server = ChatServer.saying(text -> "yes")) {
            scores(server.judge("prompt: '{completion}|{question}|{answer}|{else}'"), "{answer} {verdict} $1");
            assertThat(server.texts()).containsExactly("{answer} {verdict} $1|Is it right?|7|{else}");
        }
    }

    @Test
    void theScoreIsTheMeanOfTheVotesThatCanBeRead() {
        AtomicInteger vote = new AtomicInteger();
        List<String> votes = List.of("yes", "no", "maybe", "yes");
        try (ChatServer server = ChatServer.saying(text -> votes.get(vote.getAndIncrement()))) {
            ScoredGroup said = judged(FailedReward.STOP, 1, server.judge("votes: 4"), "7");
            assertThat(said.rewards()).containsExactly(new double[] {2 / 3.0}, within(1e-12));
            assertThat(extra(said, 0, "judge/judge").split("\n\n---\n\n")).containsExactlyInAnyOrderElementsOf(votes);
            assertThat(new HashSet<>(server.asked()))
                    .as("each vote has a seed of its own")
                    .hasSize(4)
                    .allSatisfy(request -> assertThat(request).contains("\"temperature\":0.5"));
        }
    }

    @Test
    void whatIsNotJudgedFollowsTheRecipeAndIsNotAskedAgain() {
        String where = "(reward judge; group s000001-n0-g00000, problem sum, sample 1 'x')";
        String why =
                "Cannot read the judge's verdict: its last line is 'Who knows?' (must have only yes or no) " + where;
        try (ChatServer server = ChatServer.saying(text -> text.contains("Reply:\nx") ? "yes\nWho knows?" : "yes")) {
            ScoredGroup dropped = judged(FailedReward.DROP, 1, server.judge(""), "7", "x");
            assertThat(dropped.rewards()).containsExactly(1, Double.NaN);
            assertThat(extra(dropped, 1, ScoredGroup.FAILURE)).isEqualTo(why);
            assertThat(extra(dropped, 1, "judge/judge")).isEqualTo("yes\nWho knows?");
            assertThat(server.asked()).hasSize(2);
            assertThatThrownBy(() -> scores(server.judge(""), "7", "x"))
                    .isInstanceOf(RunException.class)
                    .hasMessage(why);
        }
    }

    /** Grades the texts a, b and c, in the order in which they are shown, by 3, 7 and 9. */
    private static String graded(String text) {
        return Pattern.compile("Reply [0-9]+:\n([abc])")
                .matcher(text)
                .results()
                .map((MatchResult shown) -> Map.of("a", "3", "b", "7", "c", "9").get(shown.group(1)))
                .collect(Collectors.joining(", ", "Compared.\n", ""));
    }

    @Test
    void comparedCompletionsAreShownInDrawnOrdersWhichAreUndone() {
        try (ChatServer server = ChatServer.saying(JudgeRewardTest::graded)) {
            ScoredGroup said = judged(
                    FailedReward.STOP, 1, server.judge("compares: true, votes: 6, verdict: grade"), "a", "b", "c");
            assertThat(said.rewards()).containsExactly(new double[] {2 / 9.0, 6 / 9.0, 8 / 9.0}, within(1e-12));
            assertThat(server.asked()).hasSize(6);
            assertThat(new HashSet<>(server.texts())).hasSizeGreaterThan(2);
            assertThat(extra(said, 0, "judge/judge")).contains("(This is reply 1.)", "(This is reply 3.)");
        }
    }

    @Test
    void aComparisonThatCannotBeReadLosesTheGroup() {
        try (ChatServer server = ChatServer.saying(text -> "yes, no, yes")) {
            ScoredGroup dropped = judged(FailedReward.DROP, 1, server.judge("compares: true"), "7", "8");
            assertThat(dropped.rewards()).containsExactly(Double.NaN, Double.NaN);
            assertThat(extra(dropped, 0, ScoredGroup.FAILURE)).contains("(must have only 2 verdicts, each yes or no)");
        }
    }

    @Test
    void theSeedDecidesOrdersAndDraws() {
        String keys = "compares: true, votes: 3, verdict: grade";
        try (ChatServer server = ChatServer.saying(JudgeRewardTest::graded);
                ChatServer again = ChatServer.saying(JudgeRewardTest::graded);
                ChatServer other = ChatServer.saying(JudgeRewardTest::graded)) {
            judged(FailedReward.STOP, 1, server.judge(keys), "a", "b", "c");
            judged(FailedReward.STOP, 1, again.judge(keys), "a", "b", "c");
            judged(FailedReward.STOP, 2, other.judge(keys), "a", "b", "c");
            assertThat(again.asked()).isEqualTo(server.asked());
            assertThat(other.asked()).doesNotContainAnyElementsOf(server.asked());
        }
    }

    @Test
    void criteriaAreWrittenOnceFromTheProblemAlone() {
        try (ChatServer server = ChatServer.saying(
                text -> text.contains("What must a good reply have?") ? "<think>Hm.</think>It is odd." : "yes")) {
            ScoredGroup said = judged(FailedReward.STOP, 1, server.judge("criteria: true"), "xx7", "xx8");
            assertThat(server.texts())
                    .hasSize(3)
                    .filteredOn(text -> text.contains("xx"))
                    .hasSize(2);
            assertThat(server.texts())
                    .filteredOn(text -> text.contains("What a good reply has:\nIt is odd.\n\nReply:"))
                    .hasSize(2);
            assertThat(extra(said, 0, "judge/judge")).isEqualTo("Criteria:\nIt is odd.\n\n---\n\nyes");
        }
    }

    private static String refused(ChatServer.Response response) {
        try (ChatServer server = ChatServer.sending(text -> response)) {
            ScoredGroup dropped = judged(FailedReward.DROP, 1, server.judge(""), "7");
            return extra(dropped, 0, ScoredGroup.FAILURE).replace(server.url(), "URL");
        }
    }

    @Test
    void whatAServerDoesWrongIsTold() {
        assertThat(refused(ChatServer.said("yes", "length")))
                .startsWith("Cannot read the judge's verdict: its response was truncated after 2048 tokens");
        assertThat(refused(new ChatServer.Response(404, "{\"error\": \"no model m\"}".getBytes(UTF_8), "")))
                .startsWith(
                        "Cannot call URL: the server returned status 404: {\"error\": \"no model m\"} (reward judge;");
        assertThat(refused(new ChatServer.Response(401, "bad key abc".getBytes(UTF_8), "")))
                .startsWith("Cannot call URL: the server returned status 401 (reward judge;");
        assertThat(refused(new ChatServer.Response(200, "<html>".getBytes(UTF_8), "")))
                .startsWith("URL returned: <html> (must be a chat completion with choices[0].message.content)");
        assertThat(refused(new ChatServer.Response(200, new byte[(1 << 24) + 1], "")))
                .startsWith("Cannot call URL: its response has more than 16,777,216 bytes");
        assertThat(refused(new ChatServer.Response(503, new byte[0], "3600")))
                .contains("requires a wait of 3,600 s, more than the limit of 600 s");
    }

    @Test
    void theCommandShowsTheWords() {
        try (ChatServer server = ChatServer.saying(text -> "yes")) {
            assertThat(Said.to("{\"prompt\": \"3+4=\", \"completion\": \"7\"}", "reward", server.judge("")))
                    .isEqualTo(new Said(
                            0, "{\"channels\":{\"judge\":1.0},\"reward\":1.0,\"words\":{\"judge\":\"yes\"}}\n", ""));
            assertThat(Said.to(
                                    "{\"completion\": \"7\"}",
                                    "reward",
                                    server.judge("headers: {Authorization: '${NO_SUCH}'}"))
                            .err())
                    .startsWith("waggle: Missing value: environment variable NO_SUCH (header Authorization of ")
                    .hasLineCount(1);
        }
    }

    private static String refused(String keys) {
        Said said = Said.to("{\"completion\": \"7\"}", "reward", "{type: judge, model: none, %s}".formatted(keys));
        assertThat(said.code()).isEqualTo(2);
        assertThat(said.err()).hasLineCount(1);
        return said.err().replaceFirst("^waggle: ", "").strip();
    }

    @Test
    void badKeysAreRefused() {
        assertThat(refused("votes: 1")).startsWith("Missing value: question, SPEC line 1");
        assertThat(refused("question: ' '"))
                .startsWith("Invalid question: '' (must state what the LLM judge should evaluate)");
        assertThat(refused("question: Q, server: 'http://127.0.0.1:1/v1'"))
                .startsWith("Invalid server: http://127.0.0.1:1/v1 (must be the full URL, ending in /chat/c");
        assertThat(refused("question: Q, server: 'localhost'"))
                .startsWith("Invalid server: localhost (must begin with http:// or https:// and a host)");
        assertThat(refused("question: Q, votes: 3, sampling: {temperature: 0}"))
                .startsWith("Invalid votes: 3 (must be 1 when sampling.temperature is 0: all votes would be the same)");
        assertThat(refused("question: Q, prompt: '{question}'"))
                .startsWith("Invalid prompt: {question} (must contain {completion})");
        assertThat(refused("question: Q, criteria: true, prompt: '{question}{completion}'"))
                .contains("(must contain {criteria})");
        assertThat(refused("question: Q, criteria: true, criteria-prompt: 'What counts?'"))
                .startsWith("Invalid criteria-prompt: What counts? (must contain {prompt})");
        assertThat(refused("question: Q, criteria-prompt: '{prompt}'"))
                .startsWith("Invalid criteria-prompt: {prompt} (must be empty when criteria is false)");
        assertThat(refused("question: Q, shows-answer: false, prompt: '{question}{completion}{answer}'"))
                .contains("(must not contain {answer} when shows-answer is false)");
        assertThat(refused("question: Q, variables: {a: '{'}")).startsWith("Invalid variables.a: { (must be JSON");
        assertThat(refused("question: Q, verdict: {type: grade, from: 3, to: 2}"))
                .startsWith("Invalid to: 2 (must be above from 3 and at most 1000), SPEC line 1 (verdict.to)");
        assertThat(refused("question: Q")).startsWith("Cannot read none: there is no such folder (rewards.judge)");
    }
}
