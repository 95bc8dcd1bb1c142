package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.spi.Task;

/** A question is on the same side of the split in every dataset that asks it. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class SameQuestionsIT {
    private static final String TEXT = "{'prompt':'%d+1=','answer':'1'}";
    private static final String SYSTEM = "{'role':'system','content':'%s'},";
    private static final String TURN = "{'role':'user','content':'%s'},{'role':'assistant','content':'1'}";

    @TempDir
    Path folder;

    private DataPreview data;

    @BeforeEach
    void createModel() throws IOException {
        data = new DataPreview(folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", held-out: 7"})
    void textsAndConversationsHoldOutTheSameQuestions(String heldOut) throws IOException {
        List<String> ofText = heldOut(file("qa.jsonl", 0, 100, TEXT::formatted), heldOut, DataPreview.GRPO);
        Path lone = file("lone.jsonl", 0, 100, n -> "{'messages':[%s]}".formatted(TURN.formatted(n + "+1=")));
        Path chats = file("chats.jsonl", 0, 100, n -> chat("Be brief " + n % 3, n + "+1="));

        assertThat(ofText).isNotEmpty();
        assertThat(heldOut(lone, heldOut, "sft")).containsExactlyInAnyOrderElementsOf(ofText);
        assertThat(heldOut(chats, heldOut, "sft")).containsExactlyInAnyOrderElementsOf(ofText);
    }

    @Test
    void aCountHoldsForConversationsThatGetTheNamesOfTheirTests() throws IOException {
        String row = "{'prompt':[%s{'role':'user','content':'%%d+1='}],'tests':'assert f() == 1'}"
                .formatted(SYSTEM.formatted("Be brief"));
        Path code = file("code.jsonl", 0, 24, row::formatted);

        assertThat(data.shown("{path: '%s', held-out: 7}".formatted(code), DataPreview.GRPO, "rewards={code: code}"))
                .contains("17 to train on, 7 held out");
    }

    @Test
    void problemsInSystemMessagesAreSplitOneByOne() throws IOException {
        Path chats = file("chats.jsonl", 0, 200, n -> chat(n + "+1=", "Solve " + n % 8));

        assertThat(heldOut(chats, "", "sft").stream().distinct()).hasSizeGreaterThan(2);
    }

    @Test
    void aPhaseLosesTheConversationsThatAskOrOpenWithAHeldOutQuestion() throws IOException {
        Path run = file("qa.jsonl", 0, 20, TEXT::formatted);
        Path own = file(
                "chats.jsonl",
                0,
                40,
                n -> n < 20
                        ? chat("Be brief", n + "+1=")
                        : "{'messages':[%s,%s]}".formatted(TURN.formatted(n % 20 + "+1="), TURN.formatted("Why?")));

        assertThat(checked("{path: '%s', held-out: 6}".formatted(run), own))
                .contains("28 to train on, 0 held out, 12 dropped as held out elsewhere");
    }

    @ParameterizedTest
    @ValueSource(strings = {"check", "train"})
    void aModelTrainsOnNoQuestionThatOneOfItsPhasesHoldsOut(String command) throws IOException {
        IntFunction<String> row = n -> chat("Be brief", n + "+1=");
        file("first/train.jsonl", 0, 20, row);
        file("first/validation.jsonl", 20, 22, row);
        file("first/test.jsonl", 22, 25, row);
        Path all = file("all.jsonl", 0, 40, TEXT::formatted);
        Path pairs = file("pairs.jsonl", 0, 40, "{'prompt':'%d+1=','chosen':'1','rejected':'2'}"::formatted);
        file("last/train.jsonl", 10, 40, row);
        file("last/test.jsonl", 0, 7, row);
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), """
                models: {policy: '%1$s', judge: '%1$s'}
                task: {path: '%2$s', held-out: 0}
                evaluators: {}
                phases:
                  - {type: sft, name: first, model: policy, steps: 1, task: '%3$s/first'}
                  - {type: reward-model, model: judge, steps: 1, task: {path: '%4$s', held-out: 0}}
                  - {type: sft, name: shared, model: policy, steps: 1}
                  - {type: sft, name: last, model: policy, steps: 1, task: '%3$s/last'}
                """.formatted(data.model(), all, folder, pairs));

        Waggle.Outcome outcome = command.equals("check")
                ? Waggle.spark(SharedSpark.MASTER, command, recipe.toString())
                : Waggle.spark(SharedSpark.MASTER, command, recipe.toString(), "--run=" + folder.resolve("run"));

        assertThat(outcome.out() + outcome.err())
                .contains(
                        "13 to train on, 2 held out, 7 dropped as held out elsewhere",
                        "40 to train on, 0 held out",
                        "28 to train on, 0 held out, 12 dropped as held out elsewhere",
                        "25 to train on, 7 held out, 5 dropped as held out elsewhere");
    }

    @Test
    void theRunsTaskLosesThePromptsThatAPhaseHoldsOutByHash() throws IOException {
        Path run = file("qa.jsonl", 0, 20, TEXT::formatted);
        Path own = file("chats.jsonl", 0, 20, n -> chat("Be brief", n + "+1="));

        assertThat(checked("{path: '%s', held-out: 0}".formatted(run), own, 6))
                .contains("14 to train on, 0 held out, 6 dropped as held out elsewhere", "14 to train on, 6 held out");
    }

    @Test
    void ofAPhaseWithSeparateHeldOutDataOnlyThoseAreReadForTheRunsTask() throws IOException {
        Path all = file("all.jsonl", 0, 20, TEXT::formatted);
        // A snapshot of these files would fail, since no row remains to train on.
        file("own/train.jsonl", 0, 6, n -> chat("Be brief", n + "+1="));
        file("own/test.jsonl", 0, 6, n -> chat("Be brief", n + "+1="));

        assertThat(checked("{path: '%s', held-out: 0}".formatted(all), "'%s/own'".formatted(folder)))
                .contains("14 to train on, 0 held out, 6 dropped as held out elsewhere", "no usable rows remain");
    }

    @Test
    void whatAPhaseHoldsOutIsTakenFromItsStoredSnapshot() throws IOException {
        IntFunction<String> row = n -> chat("Be brief", n + "+1=");
        Path first = file("first.jsonl", 0, 20, row);
        Path recipe = Files.writeString(
                folder.resolve("recipe.yaml"), """
                models: {policy: '%s'}
                task: {path: '%2$s', held-out: 0}
                evaluators: {}
                phases:
                  - {type: sft, name: first, steps: 1, task: {path: '%3$s', held-out: 6}}
                  - {type: sft, name: last, steps: 1, task: {path: '%2$s', held-out: 0}}
                """.formatted(data.model(), file("all.jsonl", 0, 30, row), first));
        Path run = folder.resolve("run");
        Waggle.spark(SharedSpark.MASTER, "train", recipe.toString(), "--run=" + run);
        Files.delete(first);
        Files.delete(run.resolve("data-phases/last/manifest.json"));

        Waggle.Outcome outcome =
                Waggle.spark(SharedSpark.MASTER, "train", "--resume=" + run, "--set=phases.last.steps=2");

        assertThat(outcome.out() + outcome.err()).contains("24 to train on, 0 held out, 6 dropped");
    }

    @Test
    void aPhaseKeepsOtherProblemsInSystemMessages() throws IOException {
        Path chats = file("chats.jsonl", 0, 20, n -> chat(n + "+1=", "Solve"));

        assertThat(checked("{path: '%s', held-out: 6}".formatted(chats), chats))
                .contains("14 to train on, 0 held out, 6 dropped as held out elsewhere");
    }

    @ParameterizedTest
    @ValueSource(strings = {"splits", "marks.jsonl"})
    void aPhaseLosesTheRunsTestQuestions(String run) throws IOException {
        file("splits/train.jsonl", 0, 15, TEXT::formatted);
        file("splits/validation.jsonl", 15, 17, TEXT::formatted);
        file("splits/test.jsonl", 17, 20, TEXT::formatted);
        file(
                "marks.jsonl",
                0,
                20,
                n -> "{'prompt':'%d+1=','answer':'1','split':'%s'}"
                        .formatted(n, n < 15 ? "train" : n < 17 ? "validation" : "test"));
        Path own = file("chats.jsonl", 0, 20, n -> chat("Be brief", n + "+1="));

        assertThat(checked("'%s'".formatted(folder.resolve(run)), own))
                .contains("15 to train on, 0 held out, 5 dropped as held out elsewhere");
    }

    @ParameterizedTest
    @ValueSource(strings = {"splits", "marks.jsonl"})
    void aTestQuestionIsNotTrainedOnInAnotherFormButAGreetingIs(String name) throws IOException {
        List<String> rows = List.of(
                chat("Be brief", "1+1="),
                turns("2+1="),
                turns("hi"),
                turns("Hello", "3+1="),
                chat("Be kind", "1+1="),
                turns("2+1=", "Why?"),
                turns("hi", "4+1="),
                turns("hi", "5+1="),
                turns("hi", "6+1="),
                turns("Hello", "7+1="));
        file("splits/test.jsonl", 0, 4, rows::get);
        file("splits/train.jsonl", 4, 10, rows::get);
        file(
                "marks.jsonl",
                0,
                10,
                n -> "{'split':'%s',%s"
                        .formatted(n < 4 ? "test" : "train", rows.get(n).substring(1)));

        assertThat(data.shown("'%s'".formatted(folder.resolve(name)), "sft"))
                .contains("4 to train on, 4 held out, 2 dropped as held out elsewhere");
    }

    private static String turns(String... questions) {
        return Stream.of(questions).map(TURN::formatted).collect(Collectors.joining(",", "{'messages':[", "]}"));
    }

    private static String chat(String system, String user) {
        return "{'messages':[%s%s]}".formatted(SYSTEM.formatted(system), TURN.formatted(user));
    }

    private Path file(String name, int from, int to, IntFunction<String> row) throws IOException {
        data.file(name, IntStream.range(from, to).mapToObj(row).toArray(String[]::new));
        return folder.resolve(name);
    }

    private List<String> heldOut(Path file, String keys, String phase) throws IOException {
        data.shown("{path: '%s'%s}".formatted(file, keys), phase);
        Task task = data.task();
        return LongStream.range(0, task.size(Split.HELD_OUT))
                .mapToObj(index -> task.problem(new Seed(0), Split.HELD_OUT, index))
                .map(Problem::prompt)
                .toList();
    }

    private String checked(String task, Path own) throws IOException {
        return checked(task, own, 0);
    }

    private String checked(String task, Path own, int heldOut) throws IOException {
        return checked(task, "{path: '%s', held-out: %d}".formatted(own, heldOut));
    }

    private String checked(String task, String own) throws IOException {
        Path recipe = Files.writeString(
                folder.resolve("recipe.yaml"), """
                models: {policy: '%s'}
                task: %s
                rewards: finished
                phases: [{type: sft, task: %s}, %s]
                """.formatted(data.model(), task, own, DataPreview.GRPO));
        Waggle.Outcome outcome = Waggle.spark(SharedSpark.MASTER, "check", recipe.toString());
        return outcome.out() + outcome.err();
    }
}
