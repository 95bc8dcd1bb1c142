package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.api.java.JavaSparkContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.data.Split;
import org.waggle.common.recipe.TrainingSignal;
import org.waggle.common.spi.Task;
import org.waggle.driver.dataset.Datasets;
import org.waggle.driver.dataset.validation.Consumers;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.executor.prompt.task.Addition;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.prompt.task.Dataset;
import org.waggle.executor.prompt.task.Decontamination;
import org.waggle.executor.prompt.task.DerivedTask;
import org.waggle.executor.prompt.task.HeldOut;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.text.tokenizer.Truncation;

/** Training problems that give held-out ones away. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class DecontaminationIT {
    private static final Decontamination HALF = new Decontamination.NGrams(0.5, 8, "");
    private static final RequiredColumns NOTHING =
            new RequiredColumns(false, false, false, new TreeMap<>(), new TreeMap<>());

    private final JavaSparkContext spark =
            JavaSparkContext.fromSparkContext(SharedSpark.session().sparkContext());

    @TempDir
    private Path folder;

    private final List<String> told = new ArrayList<>();

    private String file(String name, Stream<String> questions) throws IOException {
        return Files.write(folder.resolve(name), questions.toList()).toString();
    }

    private static String words(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "w" + i).collect(Collectors.joining(" "));
    }

    private Dataset dataset(String trained, HeldOut heldOut, Decontamination decontamination) {
        return new Dataset(
                trained,
                DataFormat.TEXT,
                Map.of("prompt", "text"),
                Map.of(),
                heldOut,
                100,
                BadRowAction.DROP,
                BadRowAction.REFUSE,
                decontamination,
                Truncation.NONE,
                new Preprocessing.Standard(),
                "",
                "",
                "");
    }

    private Task opened(Task task, RequiredColumns required) {
        String data = folder.resolve("data-" + told.size()).toString();
        return Datasets.opened(spark, task, null, required, new org.apache.hadoop.fs.Path(data), told::add);
    }

    private static List<String> trained(Task task) {
        return IntStream.range(0, (int) task.size(Split.TRAIN))
                .mapToObj(i -> task.problem(new Seed(1), Split.TRAIN, i))
                .map(Problem::prompt)
                .sorted()
                .toList();
    }

    /** The held-out question has 16 tokens, of which the problems cover 8, 9 and, as 7 make no n-gram, none. */
    @ParameterizedTest
    @CsvSource({"0.57, 3", "0.5, 2", "0.49, 1"})
    void aProblemIsDroppedThatCoversMoreThanTheShare(double share, int kept) throws IOException {
        HeldOut heldOut = new HeldOut.Files(file("test.txt", Stream.of(words(0, 16))));
        String trained = file("train.txt", Stream.of("so " + words(0, 8) + " or", words(4, 13) + "!", words(9, 16)));

        Task task = opened(dataset(trained, heldOut, new Decontamination.NGrams(share, 8, "")), NOTHING);

        assertThat(task.size(Split.TRAIN)).isEqualTo(kept);
    }

    @Test
    void partsOfAQuestionAddUpAndShortOnesMustBeTheWhole() throws IOException {
        HeldOut heldOut = new HeldOut.Files(file("test.txt", Stream.of(words(0, 20), "How many?")));
        String trained = file(
                "train.txt",
                Stream.of(
                        words(12, 20) + " then " + words(0, 8),
                        words(0, 20).toUpperCase(Locale.ROOT),
                        words(0, 20),
                        "how  many ?",
                        "How many? Three."));

        Task task = opened(dataset(trained, heldOut, HALF), NOTHING);

        assertThat(trained(task)).containsExactly("How many? Three.");
        assertThat(told)
                .containsExactly(
                        "data: 7 rows: 1 to train on, 2 held out, 1 dropped as held out elsewhere, 3 dropped as contaminated",
                        "  train files: train.txt",
                        "  held-out files: test.txt",
                        "  format: language modeling",
                        "  columns: text (prompt)");
        assertThat(Files.readString(folder.resolve("data-0/manifest.json"))).contains("\"CONTAMINATED\" : 3");
    }

    /** All are asked in the same 13 words, and each of them has 12 of its own. */
    @Test
    void plantedQuestionsAreFoundAmongThoseThatAreAskedAlike() throws IOException {
        String form = words(0, 13) + " ";
        List<String> test = IntStream.range(0, 40)
                .mapToObj(i -> form + words(100 * i + 100, 100 * i + 112))
                .toList();
        List<String> clean = IntStream.range(100, 400)
                .mapToObj(i -> form + words(100 * i, 100 * i + 12))
                .toList();
        Stream<String> planted = test.stream().map(question -> "Solve: " + question.substring(form.length()));

        Task task = opened(
                dataset(
                        file("train.txt", Stream.concat(clean.stream(), planted)),
                        new HeldOut.Files(file("test.txt", test.stream())),
                        HALF),
                NOTHING);

        assertThat(trained(task)).isEqualTo(clean.stream().sorted().toList());
    }

    @Test
    void benchmarksAndWhatTheRunMeasuresAreKeptFromAPhasesRows() throws IOException {
        Task sums = new Addition(10, 99, 150, "Please tell me the sum of {a} and {b} now.", 20, 0);
        String measured = sums.problem(new Seed(0), Split.HELD_OUT, 7).prompt();
        String benchmark = file("benchmark.csv", Stream.of("id,question", "1," + words(0, 9)));
        String trained = file("train.txt", Stream.of("Hello! " + measured, words(0, 9) + " yes", "clean"));
        RequiredColumns required = new RequiredColumns(
                false, false, false, new TreeMap<>(), new TreeMap<>(), sums, Consumers.NONE, List.of());

        Task task =
                opened(dataset(trained, new HeldOut.Share(0), new Decontamination.NGrams(0.5, 8, benchmark)), required);

        assertThat(trained(task)).containsExactly("clean");
        assertThatThrownBy(() -> opened(
                        dataset(trained, new HeldOut.Share(0), new Decontamination.NGrams(0.5, 8, "none.csv")),
                        required))
                .hasMessageContaining("none.csv");
    }

    @Test
    void aHeldOutQuestionIsFoundAsAUsersMessageInAPhasesRows() throws IOException {
        HeldOut test = new HeldOut.Files(file("test.txt", Stream.of("Why?")));
        Task measured =
                opened(dataset(file("train.txt", Stream.of("How?")), test, new Decontamination.None()), NOTHING);
        String chats = file(
                "chats.jsonl",
                Stream.of("Why?", "Who?").map("{\"prompt\": [{\"content\": \"%s\", \"role\": \"user\"}]}"::formatted));
        Dataset own = Dataset.whole(
                chats, DataFormat.JSONL, Map.of("messages", "prompt"), BadRowAction.DROP, BadRowAction.REFUSE);

        Task task = opened(
                own,
                new RequiredColumns(
                        false, false, false, new TreeMap<>(), new TreeMap<>(), measured, Consumers.NONE, List.of()));

        assertThat(trained(task)).containsExactly("Who?");
    }

    /** Asks another task's questions again. */
    private record Asked(Task task) implements DerivedTask {
        @Override
        public TrainingSignal signal() {
            return TrainingSignal.REWARDS;
        }

        @Override
        public DerivedTask over(Task other) {
            return new Asked(other);
        }

        @Override
        public long size(Split split) {
            return task.size(split);
        }

        @Override
        public Problem problem(Seed seed, Split split, long index) {
            return task.problem(seed, split, index);
        }
    }

    @Test
    void whatTheRunMeasuresIsKeptFromRowsThatAPhaseMakesItsProblemsOf() throws IOException {
        Task sums = new Addition(10, 99, 150, "Please tell me the sum of {a} and {b} now.", 20, 0);
        String measured = sums.problem(new Seed(0), Split.HELD_OUT, 7).prompt();
        String trained = file("train.txt", Stream.of("Hello! " + measured, "clean"));
        RequiredColumns required = new RequiredColumns(
                false, false, false, new TreeMap<>(), new TreeMap<>(), new Asked(sums), Consumers.NONE, List.of());

        Task task = opened(new Asked(dataset(trained, new HeldOut.Share(0), HALF)), required);

        assertThat(trained(task)).containsExactly("clean");
    }

    @Test
    void aNodesOwnDatasetLosesWhatTheRunHoldsOut() throws IOException {
        VllmRuns runs = VllmRuns.in(folder);
        Path test = Files.writeString(folder.resolve("asked.txt"), "Why?\n");
        Path shared = Files.writeString(folder.resolve("shared.txt"), "How?\nWhen?\n");
        Path ofNode = Files.writeString(folder.resolve("own.txt"), "Who?\nWhy?\nWhere?\n");
        String[] options = {
            "--set=task={path: '%s', held-out: '%s'}".formatted(shared, test),
            "--set=nodes={ada: {}, ben: {task: {path: '%s', held-out: 0}}}".formatted(ofNode),
            "--set=phases.rl.steps=1",
            "--set=phases.rl.problems=2"
        };

        Waggle.Outcome trained = runs.train("run", options);
        Files.writeString(ofNode, "Where?\nWho?\nWhy?\n");
        Waggle.Outcome resumed = Waggle.spark(
                SharedSpark.MASTER, "train", "--resume", runs.run("run").root().toString(), "--set=phases.rl.steps=2");

        assertThat(trained.out() + trained.err())
                .contains("2 to train on, 0 held out, 1 dropped as held out elsewhere");
        assertThat(resumed.code()).as(resumed.err()).isZero();
        assertThat(resumed.out() + resumed.err()).doesNotContain("has changed");
    }
}
