package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** No model is tested on a question that it, or a model that it continued from, was trained on. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class LearnedQuestionsIT {
    private static final String TEXT = "{'question':'%d+1=','answer':'1'}";
    private static final String TURN = "{'role':'user','content':'%s'},{'role':'assistant','content':'1'}";
    private static final String FRAMED =
            "{'messages':[{'role':'system','content':'Be brief.'},%s]}".formatted(TURN.formatted("%d+1="));

    @TempDir
    private static Path folder;

    /** Has learned the questions 0 to 59, the even ones as openings. */
    private static String first;

    /** Continues the first on the questions 0 to 99. */
    private static String second;

    @BeforeAll
    static void train() throws IOException {
        String longer = "{'messages':[%s,%s]}".formatted(TURN.formatted("%d+1="), TURN.formatted("Why?"));
        file("chats/train.jsonl", 0, 60, n -> (n % 2 == 0 ? longer : FRAMED).formatted(n));
        file("chats/test.jsonl", 200, 202, FRAMED::formatted);
        first = trained("first", VllmRuns.MODEL.toString(), folder.resolve("chats"));
        second = trained("second", first, file("more.jsonl", 0, 100, TEXT::formatted));
    }

    @Test
    void aContinuedRunHoldsOutOnlyNewQuestionsAndTheSameOnesAgain() throws IOException {
        Path data = folder.resolve("more.jsonl");

        assertThat(heldOut(second)).isNotEmpty().allMatch(number -> number >= 60);
        assertThat(heldOut(trained("third", second, data))).isEqualTo(heldOut(second));
        Files.writeString(data, Files.readString(data) + "\n");
        Waggle.Outcome resumed = waggle("train", "--resume", second, "--set=phases.sft.steps=2");
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out() + resumed.err()).doesNotContain("has changed", "may have changed");
    }

    @Test
    void withoutANewQuestionARunStopsUnlessItsTableIsSmall() throws IOException {
        Path known = file("known.jsonl", 0, 60, TEXT::formatted);

        assertThat(training("stopped", first, known).err())
                .contains("the initial model was trained on their questions (give held-out data, or");
        assertThat(heldOut(trained("small", first, file("few.jsonl", 0, 19, TEXT::formatted))))
                .isEmpty();
    }

    @Test
    void aTaskIsScoredWithoutWhatEarlierRunsHaveLearned() throws IOException {
        String last = trained("last", first, file("other.jsonl", 300, 304, TEXT::formatted));
        file("task/train.jsonl", 400, 402, TEXT::formatted);
        file("task/test.jsonl", 56, 63, TEXT::formatted);

        assertThat(scored(last, file("task.jsonl", 50, 64, TEXT::formatted))).containsExactly(60, 61, 62, 63);
        assertThat(scored(last, folder.resolve("task"))).containsExactly(60, 61, 62);
    }

    @Test
    void aTableIsScoredWithoutTheQuestionsThatWereLearnedInAnotherForm() throws IOException {
        Path rows = file("table.jsonl", 56, 63, FRAMED.replace("brief", "kind")::formatted);

        assertThat(waggle("evaluate", first, "--data=" + rows, "--reward=random", "--max-tokens=1")
                        .out())
                .contains("on 3 rows", "Not scored: 4 rows (in the training data of");
    }

    @Test
    void anExportOfAnExportKnowsItsRunUnlessThatIsOnAnotherFileSystem() throws IOException {
        String once = folder.resolve("once").toString();
        String twice = folder.resolve("twice").toString();
        assertThat(Waggle.run("export", first, "--out=" + once).code()).isZero();
        assertThat(Waggle.run("export", once, "--out=" + twice).code()).isZero();
        Path rows = file("exported.jsonl", 58, 62, TEXT::formatted);
        Path origin = Path.of(twice, ".cache/huggingface/waggle_origin.txt");

        assertThat(origin).hasContent("file:%s/checkpoints/step-000001/policy".formatted(first));
        assertThat(scored(twice, rows)).containsExactly(60, 61);
        Files.writeString(origin, "viewfs:" + first);
        assertThat(scored(twice, rows)).containsExactly(58, 59, 60, 61);
        // A stage of an earlier release has only its Params.
        Files.delete(origin);
        Files.writeString(
                Files.createDirectory(Path.of(twice, "metadata")).resolve("part-00000"),
                "{\"paramMap\": {\"source\": \"%s\"}}".formatted(first));
        assertThat(scored(twice, rows)).containsExactly(60, 61);
    }

    @Test
    void aFewNewQuestionsAreNotAllHeldOut() throws IOException {
        assertThat(heldOut(trained("three", first, file("three.jsonl", 0, 63, TEXT::formatted))))
                .hasSize(1);
        assertThat(heldOut(trained("one", first, file("one.jsonl", 0, 61, TEXT::formatted))))
                .isEmpty();
    }

    @Test
    void newQuestionsThatAllHashBelowTheShareAreTrainedOnUnlessTheyAreMarked() throws IOException {
        List<Integer> low =
                heldOut(trained("low", VllmRuns.MODEL.toString(), file("low.jsonl", 500, 600, TEXT::formatted)));
        IntFunction<String> row = n -> TEXT.formatted(n < 60 ? n : low.get(n - 60));
        IntFunction<String> marked = n -> row.apply(n).replace("}", n < 60 ? ",'split':'train'}" : ",'split':'test'}");

        assertThat(heldOut(trained("lows", first, file("lows.jsonl", 0, 60 + low.size(), row))))
                .isEmpty();
        assertThat(heldOut(trained("marked", first, file("marked.jsonl", 0, 60 + low.size(), marked))))
                .isEqualTo(low);
    }

    @Test
    void aFoldersTestSplitIsHeldOutWithoutWhatTheInitialModelHasLearned() throws IOException {
        file("splits/train.jsonl", 400, 420, TEXT::formatted);
        file("splits/test.jsonl", 57, 62, TEXT::formatted);
        assertThat(heldOut(trained("split", first, folder.resolve("splits")))).containsExactly(60, 61);

        file("splits/test.jsonl", 57, 60, TEXT::formatted);
        assertThat(training("unsplit", first, folder.resolve("splits")).err())
                .contains("the initial model was trained on their questions");
    }

    @Test
    void aCheckOfASampleStopsWhereTrainingWould() throws IOException {
        Path many = file("many.jsonl", 0, 21_000, n -> TEXT.formatted(n % 60));

        assertThat(waggle("check", "--method=sft", "--model=" + first, "--data=" + many)
                        .err())
                .contains("the initial model was trained on their questions");
    }

    @Test
    void theLossOfAPhasesOwnTaskIsNotMeasuredOnLearnedQuestions() throws IOException {
        String keys =
                "task: {path: '%s', held-out: 0}, evaluators: {}, phases: [{type: sft, task: {path: '%s', held-out: 0.5}}]"
                        .formatted(
                                file("run.jsonl", 400, 404, TEXT::formatted),
                                file("own.jsonl", 0, 60, TEXT::formatted));

        assertThat(waggle("evaluate", first, "--recipe=" + recipe("own", keys)).err())
                .contains("own.jsonl to evaluate: the model was trained on all of them");
    }

    @Test
    void aRecipeIsScoredWithoutWhatTheModelHasLearned() throws IOException {
        Path rows = file("recipe.jsonl", 0, 62, TEXT::formatted);
        String recipe = "--recipe=" + recipe("evaluated", "task: '%s', phases: [%s]".formatted(rows, DataPreview.GRPO));

        assertThat(recorded("--set=rewards.r=", first, recipe)).containsExactly(60, 61);
        assertThat(recorded("--set=rewards.r=", first, recipe, "--set=task.held-out=5"))
                .containsExactly(60, 61);
    }

    @Test
    void anExtendedPromptIsLearnedAndAScoredOneIsNot() throws IOException {
        String code = "{'question':'%d+1=','answer':'1','tests':'assert f() == 1'}";
        String phases =
                """
                task: {path: '%s', held-out: 0}, evaluators: {}, phases: [
                  {type: grpo, steps: 1, problems: 2, rewards: {code: code}, sampler: {settings: {max-tokens: 1}}},
                  {type: score, steps: 1, task: {path: '%s', held-out: 0}}]""".formatted(file("code.jsonl", 0, 3, code::formatted), file("scored.jsonl", 3, 5, TEXT::formatted));
        String run = folder.resolve("code").toString();
        Waggle.Outcome outcome = waggle("train", recipe("code", phases).toString(), "--run=" + run);
        assertThat(outcome.code()).as(outcome.err()).isZero();

        assertThat(scored(run, file("asked.jsonl", 0, 6, TEXT::formatted))).containsExactly(3, 4, 5);
    }

    @Test
    void packedQuestionsAreLearned() throws IOException {
        String keys = """
                evaluators: {}, phases: [{type: sft, steps: 1}],
                task: {path: '%s', held-out: 0, max-tokens: 256, preprocessing: {type: trl, packing: bfd}}""".formatted(file("packed.jsonl", 0, 6, FRAMED::formatted));
        String run = folder.resolve("packed").toString();
        Waggle.Outcome outcome = waggle("train", recipe("packed", keys).toString(), "--run=" + run);
        assertThat(outcome.code()).as(outcome.err()).isZero();

        assertThat(scored(run, file("unpacked.jsonl", 0, 8, TEXT::formatted))).containsExactly(6, 7);
    }

    private static Path recipe(String name, String keys) throws IOException {
        return Files.writeString(
                folder.resolve(name + ".yaml"),
                "{models: {policy: '%s'}, rewards: {r: finished}, %s}".formatted(VllmRuns.MODEL, keys));
    }

    private static List<Integer> scored(String run, Path task) throws IOException {
        return recorded("--reward=", run, "--task=" + task, "--samples=1", "--max-tokens=1");
    }

    private static List<Integer> recorded(String rewardFlag, String... arguments) throws IOException {
        Path seen = Files.createTempFile(folder, "seen", ".txt");
        Path reward = Files.writeString(
                Files.createTempDirectory(folder, "reward").resolve("recorder.py"), """
                import re

                def reward(prompts, completions):
                    with open("%s", "a") as seen:
                        seen.writelines(re.search(r"(\\d+)\\+", str(prompt))[1] + "\\n" for prompt in prompts)
                    return [0] * len(prompts)
                """.formatted(seen));
        Waggle.Outcome outcome = waggle(Stream.concat(Stream.of("evaluate", rewardFlag + reward), Stream.of(arguments))
                .toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return Files.readAllLines(seen).stream()
                .map(Integer::valueOf)
                .distinct()
                .sorted()
                .toList();
    }

    private static List<Integer> heldOut(String run) throws IOException {
        try (Stream<Path> files = Files.list(Path.of(run, "data"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("held"))
                    .flatMap(file -> SharedSpark.session().read().parquet(file.toString()).collectAsList().stream())
                    .map(row -> Integer.valueOf(row.<String>getAs("prompt").replace("+1=", "")))
                    .sorted()
                    .toList();
        }
    }

    private static String trained(String name, String model, Path data) {
        Waggle.Outcome outcome = training(name, model, data);
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return folder.resolve(name).toString();
    }

    private static Waggle.Outcome training(String name, String model, Path data) {
        return waggle(
                "train",
                "--method=sft",
                "--model=" + model,
                "--data=" + data,
                "--steps=1",
                "--run=" + folder.resolve(name));
    }

    private static Waggle.Outcome waggle(String... arguments) {
        return Waggle.spark(SharedSpark.MASTER, arguments);
    }

    private static Path file(String name, int from, int to, IntFunction<String> row) throws IOException {
        Files.createDirectories(folder.resolve(name).getParent());
        return Files.write(
                folder.resolve(name),
                IntStream.range(from, to)
                        .mapToObj(row)
                        .map(line -> line.replace('\'', '"'))
                        .toList());
    }
}
