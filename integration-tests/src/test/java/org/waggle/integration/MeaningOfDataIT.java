package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files and columns whose names could mean two things get the right meaning, or stop the run. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class MeaningOfDataIT {
    @TempDir
    Path folder;

    private DataPreview data;

    @BeforeEach
    void createModel() throws IOException {
        data = new DataPreview(folder);
    }

    @Test
    void aTopicThatEndsLikeASplitIsNotHeldOutUnasked() throws IOException {
        for (String name : List.of("a/billing", "a/web-dev", "b/sums", "b/sums-dev", "c/billing/a", "c/web-dev/b")) {
            data.file(name + ".jsonl", "{'prompt':'%s','completion':'1'}".formatted(name));
        }

        assertThatThrownBy(() -> data.shown("{path: '%s/a'}".formatted(folder), "sft"))
                .hasMessageContaining("web-dev.jsonl is named like a held-out split");
        assertThatThrownBy(() -> data.shown("{path: '%s/c/*'}".formatted(folder), "sft"))
                .hasMessageContaining("web-dev/b.jsonl is named like a held-out split");
        assertThat(data.shown("{path: '%1$s/a', held-out: '%1$s/a/web-dev.jsonl'}".formatted(folder), "sft"))
                .contains("1 to train on, 1 held out");
        assertThat(data.shown("{path: '%s/b'}".formatted(folder), "sft")).contains("1 to train on, 1 held out");
    }

    @Test
    void aCapitalLetterBeginsAWordOfAFilesName() throws IOException {
        for (String name :
                List.of("a/reviewsTrain_raw", "a/reviewsTest_raw", "b/billing", "b/bloodTest", "c/HumanEval")) {
            data.file(name + ".jsonl", "{'prompt':'%s','completion':'1'}".formatted(name));
        }

        assertThat(data.shown("{path: '%s/a'}".formatted(folder), "sft")).contains("1 to train on, 1 held out");
        assertThatThrownBy(() -> data.shown("{path: '%s/b'}".formatted(folder), "sft"))
                .hasMessageContaining("bloodTest.jsonl is named like a held-out split");
        assertThat(data.shown("{path: '%s/c'}".formatted(folder), "sft")).contains("1 to train on");
    }

    @Test
    void anAnswerThatMayMeanTwoChoicesStopsTheRun() throws IOException {
        String row = "{'question':'Which?','choices':['a','b','none'],'answer':%d}";
        String task = data.file("a.jsonl", row.formatted(1), row.formatted(2));

        assertThatThrownBy(() -> data.shown(task, "sft")).hasMessageContaining("counts its 3 choices from 0 or from 1");
        String texts = data.file("b.jsonl", "{'question':'Which type?','choices':['O','A','B'],'answer':'A'}");
        assertThatThrownBy(() -> data.shown(texts, "sft"))
                .hasMessageContaining("the position of one choice and the text of another");
    }

    @Test
    void noCopyOfAValidationOrTestQuestionIsTrainedOnWhateverItsMessagesRecord() throws IOException {
        String row =
                "{'messages':[{'role':'user','content':'%s','id':%d},{'role':'assistant','content':'A'}],'split':'%s'}";
        String task = data.file(
                "a.jsonl",
                row.formatted("One", 1, "train"),
                row.formatted("Two", 2, "train"),
                row.formatted("Three", 3, "train"),
                row.formatted("Four", 4, "train"),
                row.formatted("One", 5, "validation"),
                row.formatted("Two", 6, "test"));

        assertThat(data.shown(task.replace(", held-out: 0", ""), "sft", "task.held-out=marked"))
                .contains("2 to train on", "1 left out as test rows", "2 dropped as held out elsewhere");
    }

    @Test
    void noCopyOfAFoldersTestQuestionIsTrainedOnEvenIfItsFileHasNoLabels() throws IOException {
        data.file("a/train.csv", "prompt,completion", "One,1", "Two,2", "Three,3", "Four,4", "Five,5");
        data.file("a/validation.csv", "prompt,completion", "Six,6");
        data.file("a/test.csv", "prompt", "Two", "Four", "Seven");

        assertThat(data.shown("{path: '%s/a'}".formatted(folder), "sft"))
                .contains("3 to train on, 1 held out, 2 dropped as held out elsewhere");

        for (String split : List.of("train", "validation", "test")) {
            SharedSpark.session()
                    .read()
                    .option("header", true)
                    .csv("%s/a/%s.csv".formatted(folder, split))
                    .write()
                    .parquet("%s/b/%s".formatted(folder, split));
        }
        assertThat(data.shown("{path: '%s/b'}".formatted(folder), "sft"))
                .contains("3 to train on, 1 held out, 2 dropped as held out elsewhere");
    }

    @Test
    void noCopyOfAFoldersTestQuestionIsTrainedOnIfOtherFilesAreHeldOut() throws IOException {
        data.file("a/train.csv", "prompt,completion", "One,1", "Two,2");
        data.file("a/test.csv", "prompt,completion", "Two,2");
        data.file("b.csv", "prompt,completion", "Six,6");

        assertThat(data.shown("{path: '%s/a', held-out: '%1$s/b.csv'}".formatted(folder), "sft"))
                .contains("1 to train on, 1 held out, 1 dropped as held out elsewhere");
    }

    @ParameterizedTest
    @CsvSource({"train, 60 to train on", "test, '59 to train on, 1 held out'"})
    void aScorePhaseHoldsOutOnlyTheMarkedRowsOfItsOwnTask(String mark, String counts) throws IOException {
        data.file(
                "a.jsonl",
                IntStream.range(0, 60)
                        .mapToObj(n -> "{'prompt':'%d+1=','completion':'1','split':'%s'}"
                                .formatted(n, n == 0 ? mark : "train"))
                        .toArray(String[]::new));
        Path recipe = Files.writeString(folder.resolve("recipe.yaml"), """
                models: {policy: {type: random-llama, alphabet: "0123456789+="}}
                task: {type: addition, prompt: "{a}+{b}="}
                rewards: finished
                evaluators: {}
                phases: [{type: score, task: '%s'}]
                """.formatted(folder.resolve("a.jsonl")));

        Waggle.Outcome checked = Waggle.spark(SharedSpark.MASTER, "check", recipe.toString());

        assertThat(checked.out()).as(checked.err()).contains(counts);
    }

    @Test
    void oneRowAmongManyIsEnoughToFindWhatTheTemplateOmits() throws IOException {
        String row = "{'messages':[{'role':'user','content':'Q%d'},{'role':'assistant','content':'A'%s}]}";
        String task = data.file(
                "a.jsonl",
                IntStream.range(0, 2000)
                        .mapToObj(i -> row.formatted(i, i == 1500 ? ",'reasoning_content':'Hm'" : ""))
                        .toArray(String[]::new));

        data.shown(task, "sft");

        assertThat(data.refusals()).singleElement().asString().contains("completion's reasoning", "1 row", "1501");
    }

    @Test
    void aSolutionBesideAConversationalPromptIsItsCompletion() throws IOException {
        String task = data.file("a.jsonl", "{'prompt':[{'role':'user','content':'Q'}],'solution':'So 7','answer':'7'}");

        assertThat(data.shown(task, "sft")).contains("So 7");
        assertThat(data.refusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"train/part-0, test/part-0, /*", "trainset, testset, ''", "trainData, testData, ''"})
    void testRowsAreHeldOut(String train, String test, String pattern) throws IOException {
        data.file("a/%s.jsonl".formatted(train), "{'prompt':'A','completion':'1'}");
        data.file("a/%s.jsonl".formatted(test), "{'prompt':'B','completion':'2'}");

        assertThat(data.shown("{path: '%s/a%s'}".formatted(folder, pattern), "sft"))
                .contains("1 to train on, 1 held out", "user:A");
    }

    @Test
    void aLabelThatNumbersClassesIsNoRating() throws IOException {
        String row = "{'text':'Review %d','output':'class %d','label':%<d}";
        String two = rows("two.jsonl", i -> row.formatted(i, i % 2));
        rows("five.jsonl", i -> row.formatted(i, i % 5));
        String rated =
                rows("rated.jsonl", i -> "{'prompt':'Q%d','completion':'%d','label':%d}".formatted(i, i / 5, i % 2));

        assertThatThrownBy(() -> data.shown(two, "sft"))
                .hasMessageContainingAll("a class or a rating", "class 0", "{completion: output, prompt: text}");
        assertThat(data.shown(two, "sft", "task.columns={completion: output, prompt: text}"))
                .contains("10 to train on");
        assertThat(data.shown(data.asParquet("five.jsonl", "five.parquet"), "sft"))
                .contains("10 to train on");
        assertThatThrownBy(() -> data.shown(rated, "sft")).hasMessageContaining("a class or a rating");
        assertThat(data.shown(rated, "sft", "task.columns={prompt: prompt, completion: completion, label: label}"))
                .contains("5 labelled as bad");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'prompt':'Q#','completion':'A#','label':'bad'                                                 | labelled as bad
        'prompt':'Q#','completion':'A#','label':'False'                                               | labelled as bad
        'prompt':'Q#','completion':'A#','label':'fruit'                                               | prompt-completion
        'prompt':'[{\\'role\\':\\'user\\',\\'content\\':\\'Q#\\'}]','completion':'A#' | conversational
        'prompt':'Q#','completion':'A#','history':'[[\\'Hi\\',\\'Hello\\']]'                  | assistant:Hello
        """)
    void textsMeanTheSameInATableAsInAFile(String columns, String expected) throws IOException {
        String good = "{%s}".formatted(columns.replace("bad", "good").replace("False", "True"));
        String file = rows("a.jsonl", i -> (i < 5 ? good : "{%s}".formatted(columns)).replace("#", "" + i));

        assertThat(data.shown(file, "sft")).contains(expected);
        assertThat(data.shown(data.asParquet("a.jsonl", "a.parquet"), "sft")).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "input, Q: Who won? A: Ann, Who won?",
        "query, Ann asks: Who won?, Ann asks: Who won?",
        "query, Q: Who won? A: Ann, Who won?",
        "query, Ann came first., Ann came first.~~Who won?",
        "instruction, Ann came first., Ann came first.~~Who won?"
    })
    void aTextNeverReplacesTheQuestion(String column, String text, String prompt) throws IOException {
        String lines = data.file("a.jsonl", "{'%s':'Who won?','text':'%s','output':'Ann'}".formatted(column, text));

        for (String task : List.of(lines, data.asParquet("a.jsonl", "a.parquet"))) {
            assertThat(data.shown(task, "sft")).contains("user:%s<|im_end|>".formatted(prompt.replace("~", "\\n")));
        }
    }

    private String rows(String name, IntFunction<String> row) throws IOException {
        return data.file(name, IntStream.range(0, 10).mapToObj(row).toArray(String[]::new));
    }

    @Test
    void oneLongDocumentCanBeMostOfACorpus() throws IOException {
        DataPreview corpus = new DataPreview(Files.createDirectory(folder.resolve("corpus")));
        String[] rows = IntStream.range(0, 40)
                .mapToObj(
                        n -> "{'text':'%s'}".formatted("Note %d. ".formatted(n).repeat(n == 0 ? 400 : 2)))
                .toArray(String[]::new);
        String task = corpus.file("a.jsonl", rows);

        corpus.shown(task, "sft");
        assertThat(corpus.refusals()).singleElement().asString().contains("82% of the text would be dropped, in 1 row");
        corpus.shown(task, "sft", "task.truncate=keep-start");
        assertThat(corpus.refusals()).isEmpty();
        corpus.shown(task, "sft", "task.max-tokens=512");
        assertThat(corpus.refusals()).isEmpty();
    }
}
