package org.waggle.driver.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Chat;
import org.waggle.common.data.Completion;
import org.waggle.common.data.Group;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.Origin;
import org.waggle.common.data.Problem;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.data.ScoredGroup;
import org.waggle.common.data.Seed;
import org.waggle.common.data.StopReason;
import org.waggle.common.data.TokenTrace;
import org.waggle.common.recipe.FailedReward;
import org.waggle.common.recipe.RewardRecipe;
import org.waggle.common.spi.StepContext;
import org.waggle.driver.cli.option.RecipeOptions;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.score.ChannelWorker;
import org.waggle.executor.score.ScoreWorker;
import org.waggle.executor.score.reward.judge.ChatServer;

/** What an LLM judge sends to a server, and how it copes with the ways in which servers differ. */
@Tag("slow")
class ServedJudgeTest {
    private static final Problem SUM = new Problem("sum", "3+4=", "", Map.of());
    private static final ChatServer.Response YES = ChatServer.said("yes", "stop");

    /** Scores groups of one completion, under a component timeout of 1 s. */
    private static List<ScoredGroup> score(String spec, Problem problem, int groups) {
        RewardRecipe recipe = RecipeOptions.parts().rewards("SPEC", spec);
        TokenTrace trace = TokenTrace.sampled(new float[0], new float[0], new float[0]);
        Completion seven =
                new Completion(0, new int[0], "7", trace, StopReason.END_OF_SEQUENCE, Origin.PROMPT, Map.of());
        SamplingSettings settings = new SamplingSettings(1, 0, 1, 0, 1);
        ChannelWorker channels =
                new ChannelWorker(recipe.channels(), 1, FailedReward.DROP, StepContext.single(new Seed(1)));
        return new ScoreWorker(channels, new Guarded<>("composer", recipe.composer(), 60))
                .score(IntStream.range(0, groups)
                        .mapToObj(
                                i -> new Group(new GroupId(1, 0, i), problem, new int[0], 0, settings, List.of(seven)))
                        .toList());
    }

    private static Map<String, String> extra(String spec) {
        return score(spec, SUM, 1).get(0).group().completions().get(0).extra();
    }

    private static ChatServer.Response json(int status, String body) {
        return new ChatServer.Response(status, body.replace('\'', '"').getBytes(UTF_8), "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "criteria: true", "compares: true", "prompt: '{question}{prompt}{completion}'"})
    void everyRequestHasTheWholeConversation(String keys) {
        Chat chat = new Chat("""
                {"tools": [{"name": "add"}], "messages": [
                  {"role": "system", "content": "Be brief."},
                  {"role": "user", "content": [{"type": "text", "text": "1+2="}]},
                  {"role": "assistant", "content": null,
                   "tool_calls": [{"id": "c1", "function": {"name": "add", "arguments": {"a": 1}}}]},
                  {"role": "tool", "tool_call_id": "c1", "content": "3"},
                  {"role": "user", "content": "Plus 4?"}]}""");
        try (ChatServer server = ChatServer.saying(text -> "yes")) {
            score(server.judge(keys), new Problem("chat", "Plus 4?", chat, "", Map.of()), 1);
            assertThat(server.texts())
                    .isNotEmpty()
                    .allSatisfy(text -> assertThat(text).contains("""
                    Tools: [{"name":"add"}]

                    System: Be brief.

                    User: 1+2=

                    Assistant: [Tool call (c1): add {"a":1}]

                    Tool (c1): 3

                    User: Plus 4?"""));
        }
    }

    private static ChatServer.Response reasoningModel(JsonNode request) {
        return Stream.of("max_tokens", "temperature")
                .filter(request::has)
                .map(field -> json(400, "{'error': {'param': '%s', 'code': 'unsupported_parameter'}}".formatted(field)))
                .findFirst()
                .orElse(YES);
    }

    @Test
    void rejectedFieldsAreLearnedOnceUnlessTheRecipeSetsThem() {
        try (ChatServer server = new ChatServer(ServedJudgeTest::reasoningModel)) {
            assertThat(score(server.judge("concurrency: 1"), SUM, 3)).allMatch(group -> group.rewards()[0] == 1);
            assertThat(server.asked())
                    .hasSize(5)
                    .filteredOn(body -> body.contains("\"max_completion_tokens\":2048"))
                    .hasSize(4);
            assertThat(extra(server.judge("extra-body: {temperature: 0.2}")).get(ScoredGroup.FAILURE))
                    .contains("status 400", "temperature");
        }
    }

    @Test
    void extraFieldsAreAddedMergedAndRemoved() {
        try (ChatServer server = ChatServer.saying(text -> "yes")) {
            extra(server.judge("variables: {a: '1'}, extra-body: {seed: null, temperature: 1,"
                    + " chat_template_kwargs: {b: false}, max_completion_tokens: 9, reasoning_effort: low}"));
            assertThat(server.asked().get(0).replace('"', '\''))
                    .endsWith(
                            "}],'temperature':1,'chat_template_kwargs':{'a':1,'b':false},'max_completion_tokens':9,'reasoning_effort':'low'}");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            extra-body: {stream: true} | Invalid extra-body.stream: true (must be false)
            extra-body: {n: 2}         | Invalid extra-body.n: 2 (must be 1: use the key votes)
            extra-body: {messages: []} | Invalid extra-body: messages (must not be set: use the key prompt)
            extra-body: [a]            | Invalid extra-body: a list (must be a map)
            concurrency: 0             | Invalid concurrency: 0 (must be from 1 to 1024)
            headers: Bearer honey      | Invalid headers: *** (must be a map
            """)
    void invalidKeysAreRejected(String keys, String message) {
        try (ChatServer server = ChatServer.saying(text -> "yes")) {
            assertThatThrownBy(() -> extra(server.judge(keys))).hasMessageStartingWith(message);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            {'message': {'content': null, 'refusal': 'Not this.'}}             | the model refused: Not this.
            {'message': {'content': 'yes'}, 'finish_reason': 'content_filter'} | (finish_reason content_filter)
            {'message': {'content': 'no', 'reasoning_content': 'Hm, honey.'}}  | <think>Hm, ***.</think>
            {'message': {'content': null, 'reasoning': 'yes'}}                 | its last line is ''
            {'message': {'content': [{'type': 'text', 'text': 'yes'}]}}        | {judge/judge=yes}
            """)
    void reasoningAndTheCauseOfAFailureAreKept(String choice, String kept) {
        try (ChatServer server = ChatServer.sending(text -> json(200, "{'choices': [" + choice + "]}"))) {
            assertThat(extra(server.judge("headers: {Authorization: Bearer honey}"))
                            .toString())
                    .contains(kept);
        }
    }

    @Test
    void groupsShareTheLimitOfRequestsInFlight() {
        Phaser sixAtOnce = new Phaser(6);
        AtomicInteger inFlight = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        try (ChatServer server = ChatServer.sending(text -> {
            most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            sixAtOnce.arriveAndAwaitAdvance();
            inFlight.decrementAndGet();
            return YES;
        })) {
            assertThat(score(server.judge("votes: 2, concurrency: 6, timeout-seconds: 300"), SUM, 12))
                    .allMatch(group -> group.rewards()[0] == 1);
            assertThat(most).hasValue(6);
        }
    }

    @Test
    void aTimeoutIsRetriedBeyondTheComponentTimeout() {
        Semaphore retried = new Semaphore(0);
        AtomicInteger requests = new AtomicInteger();
        try (ChatServer server = ChatServer.sending(text -> {
            if (requests.incrementAndGet() == 1) {
                retried.acquireUninterruptibly();
            }
            retried.release();
            return YES;
        })) {
            assertThat(extra(server.judge("timeout-seconds: 1").replace("retries: 0", "retries: 15")))
                    .isEqualTo(Map.of("judge/judge", "yes"));
        }
    }
}
