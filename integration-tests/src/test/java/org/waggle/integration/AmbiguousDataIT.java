package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.integration.DataPreview.GRPO;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.recipe.resolve.StoredPrompts;
import org.waggle.driver.table.FileRows;
import org.waggle.executor.model.SavedSettings;
import org.waggle.ml.PolicyModel;

/** What a table may mean is read, or else stops the run. JSON is written with single quotes. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class AmbiguousDataIT {
    private static final String MATH = "rewards.r=math";

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    /** Writes four rows, in which # is the row's number and {@code <a|b>} alternates. */
    private String rows(String name, String row) throws IOException {
        return data.file(
                name,
                IntStream.range(0, 4)
                        .mapToObj(i -> row.replace("#", String.valueOf(i))
                                .replaceAll("<([^<>|]*)\\|([^<>|]*)>", i % 2 == 0 ? "$1" : "$2"))
                        .toArray(String[]::new));
    }

    @Test
    void theBodyOfAnAnsweredQuestionPrecedesIt() throws IOException {
        String task = rows("a.jsonl", "{'Body':'Ann has 3 pens.','Question':'How many?','Answer':3}");

        assertThat(data.shown(task, GRPO, MATH)).containsPattern("user:Ann has 3 pens\\.\\S*How many");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'category':'<billing|delivery>'",
                "'label':<0|1>",
                "'label':<true|false>",
                "'ticket_type':'<bug|idea>'",
                "'reply':'We sent parcel 9# today.'"
            })
    void sftStopsAtTextsWithClassesOrRepliesUntilItKnowsWhichToLearn(String column) throws IOException {
        String task = rows("a.jsonl", "{'text':'Please help me with order 77#.',%s}".formatted(column));

        data.shown(task, "sft");
        assertThat(data.refusals())
                .singleElement()
                .asString()
                .contains("--input-col text --label-col " + column.split("'", -1)[1], "task.columns.text=text");
        data.shown(task, "sft", "task.columns.text=text");
        assertThat(data.refusals()).isEmpty();
    }

    @Test
    void sftStopsIfOnlyAnUnreadColumnTellsThePromptsApart() throws IOException {
        data.shown(
                rows("a.jsonl", "{'instruction':'Rate it.','review':'I gave it 9# tries.','output':'<good|bad>'}"),
                "sft");
        assertThat(data.refusals()).singleElement().asString().contains("{review} {instruction}");

        data.shown(rows("b.jsonl", "{'instruction':'Write a poem.','output':'Poem #'}"), "sft");
        assertThat(data.refusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        'solution':'By rule 99.','final_answer':'3'             | ground truth: 3
        'answer':'3 packs for 30.','final_answer':'3'           | final_answer (answer)
        'tools':[{'name':'add','parameters':{}}],'answer':'3'   | tools (prompt_tools)
        'context':'A list.','instruction':'Count them.'         | Count them.
        'documents':['There are nine.','Or ten.']               | There are nine.
        'option_a':'Few','option_b':'Some','option_c':'Many'    | C. Many
        """)
    void whatBelongsToAQuestionIsRead(String columns, String expected) throws IOException {
        String task = rows("a.jsonl", "{'question':'How many are #?',%s}".formatted(columns));

        assertThat(data.shown(task, GRPO)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"image", "video", "audios"})
    void aRunStopsAtMediaThatTheModelWouldNotGet(String column) throws IOException {
        data.shown(rows("a.jsonl", "{'question':'What is in #?','answer':'A','%s':'#.bin'}".formatted(column)), "sft");

        assertThat(data.refusals()).singleElement().asString().contains("would answer without column '" + column);
    }

    @Test
    void aRunStopsAtPartsOfMessagesThatWouldVanish() throws IOException {
        String row = "{'messages':[{'role':'user','content':[{'type':'text','text':'Rate #.'},{'type':'%s'}]},"
                + "{'role':'assistant','content':'Good.'}]}";
        String onlyTexts = DataPreview.CHATML.replace("{{ m.content }}", "{{ m.content if m.content is string }}");

        data.shown(
                rows("a.jsonl", row.formatted("note")), "sft", "models.policy.chat-template='%s'".formatted(onlyTexts));
        assertThat(data.refusals()).singleElement().asString().contains("a message of several parts");
        assertThatThrownBy(() -> data.shown(rows("b.jsonl", row.formatted("tool_result")), "sft"))
                .hasMessageContaining("store calls in tool_calls");
    }

    @Test
    void aPairHasItsTextAndNoPhaseGoesWithoutAPartOfItsPrompt() throws IOException {
        String pair = "{'instruction':'Sum it up.','text':'A tale of 9# cats.','chosen':'Cats.','rejected':'Dogs.'}";
        String chat = "{'prompt':[{'role':'user','content':'Who is #?'}],'context':'It is agent 9# of old.'}";

        assertThat(data.shown(rows("a.jsonl", pair), "dpo")).contains("A tale of 9");
        assertThat(data.refusals()).isEmpty();
        data.shown(rows("b.jsonl", chat), GRPO);
        assertThat(data.refusals()).singleElement().asString().contains("would not see column context");
    }

    @Test
    void inferenceDoesNotGuessWhetherAColumnBelongsToThePrompt() {
        SparkSession spark = SharedSpark.session();
        Dataset<Row> table = spark.sql("SELECT 'Who?' question, 'It was Ann.' text");
        PolicyModel model = new PolicyModel().setSource(data.model().toString());

        assertThatThrownBy(() -> model.transform(table)).hasMessageContaining("such as \"{text} {question}\"");
        assertThatThrownBy(() -> model.transform(spark.sql("SELECT 'Who?' question, 'users(id)' schema")))
                .hasMessageContaining("whether column schema belongs to the prompt");
        assertThatThrownBy(() -> model.transform(spark.sql("SELECT 'Who?' question, X'00' image")))
                .hasMessageContaining("it reads no images");
        assertThat(model.transform(spark.sql("SELECT 'Add.' instruction, '3' output, 'Add. 3' text"))
                        .columns())
                .contains("text");
        assertThat(model.transform(table.withColumnRenamed("text", "context")).columns())
                .contains("context");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        'review':'The soup came cold on day 9#.'               | grpo | would not see column review
        'title':'A long tale of the 9# cats who went to sea'   | sft  | would not see column title
        'candidates':['Oslo9#','Rome']                         | sft  | would not see column candidates
        'facts':{'sentences':['Ann has 9# pens.']}             | grpo | would not see column facts.sentences
        'search_query':'cats9#'                                | grpo | would not see column search_query
        'task_instruction':'Answer in one word.'               | grpo | would not see column task_instruction
        'rationale':'Count them, and get 9#.'                  | sft  | would not learn to write column rationale
        'ground_truth':'9#'                                    | grpo | although column ground_truth differs
        'gold_answer':'There are 9# of them in the box.'       | sft  | although column gold_answer differs
        'task':'Translate to tongue 9#'                        | sft  | would not see column task
        'target_language':'Tongue9#'                           | sft  | would not see column target_language
        'student_answer':'I think it is 9#.'                   | sft  | would not see column student_answer
        'rating':#                                             | sft  | column rating may mark some as bad
        'feedback':{'stars':#}                                 | sft  | column feedback.stars may mark some as bad
        'rating':#                                             | grpo |
        'response':'Say #.','corrected_response':'It is 9#.'   | sft  | although column corrected_response differs
        'response':'Say #.','best_response':'It is 9#.'        | sft  | although column best_response differs
        'accepted_answers':['Nine 9#','IX']                    | grpo | although column accepted_answers differs
        'accepted_answers':['Nine 9#','IX']                    | sft  |
        'proposed_solution':'I count 9# of them.'              | grpo | would not see column proposed_solution
        'task':'Reply with the number of vowels in this word.' | grpo | would not see column task
        'annotator':'Mary Ann Lee9#','Internal Notes':'Checked by lead 9#' | sft |
        'tolerance':0.05                                       | grpo | no reward reads column tolerance
        'response':'No idea.'                                  | sft  | replies that lack the right answer
        'response':'There are 1#1.'                            | sft  | replies that lack the right answer
        'feedback_text':'The soup came cold on day 9#.'        | grpo | would not see column feedback_text
        'test_log':'The build failed at step 9#.'              | grpo | would not see column test_log
        'response':'There are #.'                              | sft  |
        'expected_answer':'#','correct':true                   | grpo |
        'rationale':'Count them, and get 9#.'                  | grpo |
        'long_answer':'There are 9# of them in all.'           | grpo |
        'category':'Arts and crafts 9#','region':'North9#'     | sft  |
        'extra_info':{'origin':'Taken from book 9# of old.'}   | grpo |
        'licence_text':'Free for all to use as they like.'     | sft  |
        """)
    void aRunStopsAtAnyTextThatMayBelongToItsExamples(String columns, String method, String refusal)
            throws IOException {
        String task = rows("a.jsonl", "{'question':'How many are #?','answer':'#',%s}".formatted(columns));

        data.shown(task, method.equals("grpo") ? GRPO : method);

        if (refusal == null) {
            assertThat(data.refusals()).isEmpty();
        } else {
            assertThat(data.refusals()).singleElement().asString().contains(refusal);
        }
    }

    @ParameterizedTest
    @CsvSource({"is_correct, '', 1", "is_hard, '', 0", "is_correct, prediction, 0"})
    void aVerdictOnTheGroundTruthStopsRl(String flag, String reply, int refusals) throws IOException {
        String row = "{'question':'Add %1$d.','answer':'%1$d','" + flag + "':%2$b"
                + (reply.isEmpty() ? "}" : ",'" + reply + "':'7'}");

        data.shown(data.file("a.jsonl", row.formatted(1, true), row.formatted(2, false)), GRPO, "rewards.r=math");

        assertThat(data.refusals()).hasSize(refusals).allMatch(line -> line.contains("may mark some as wrong"));
    }

    @ParameterizedTest
    @CsvSource({
        "language, French, German, would not see column language",
        "aspect, food, service, would not see column aspect",
        "is_right, 0, 1, column is_right may mark some as bad",
        "status, approved, rejected, column status may mark some as bad",
        "model, small, large,",
        "sample, 7, 8,"
    })
    void sftStopsAtAShortValueThatDecidesTheReply(String column, String one, String other, String refusal)
            throws IOException {
        String[] rows = IntStream.range(0, 20)
                .mapToObj(i -> "{'prompt':'Text %d.','completion':'Reply %d.','%s':'%s'}"
                        .formatted(100 + i / 2, 200 + i, column, i % 2 == 0 ? one : other))
                .toArray(String[]::new);

        data.shown(data.file("a.jsonl", rows), "sft");

        assertThat(data.refusals()).hasSize(refusal == null ? 0 : 1).allMatch(text -> text.contains(refusal));
    }

    @Test
    void inferenceJudgesAColumnByItsValuesAsTrainingDoes() {
        Dataset<Row> table = SharedSpark.session()
                .sql("SELECT concat('Is it good? ', id) question, concat('North', id) region,"
                        + " concat('The soup came cold on day ', id) review FROM range(3)");
        PolicyModel model = new PolicyModel().setSource(data.model().toString());

        assertThatThrownBy(() -> model.transform(table)).hasMessageContaining("whether column review belongs");
        assertThat(model.transform(table.drop("review")).columns()).contains("region");
        assertThat(model.transform(table.withColumn("question", table.col("review")))
                        .columns())
                .contains("review");
        assertThat(model.transform(table.withColumn("review_reason", table.col("region")))
                        .columns())
                .contains("review");
        assertThat(model.setInputCol("{review} {question}").transform(table).columns())
                .contains("review");
        assertThat(model.setInputCol("question").transform(table).columns()).contains("review");
    }

    private PolicyModel trainedOn(Map<String, String> columns) throws IOException {
        Path trained = Files.createTempDirectory(folder, "trained");
        try (Stream<Path> files = Files.list(data.model())) {
            for (Path file : files.toList()) {
                Files.copy(file, trained.resolve(file.getFileName()));
            }
        }
        Files.writeString(
                trained.resolve(SavedSettings.COLUMNS_FILE), StoredPrompts.writeColumns(columns, Map.of(), ""));
        return new PolicyModel().setSource(trained.toString());
    }

    @Test
    void aTrainedModelStopsIfTheTableHasOtherPartsOfThePromptThanItsTraining() throws IOException {
        Dataset<Row> table = SharedSpark.session().sql("SELECT 'Translate.' instruction, 'Good day' input");
        PolicyModel model = trainedOn(Map.of("prompt", "instruction", "completion", "output"));

        assertThatThrownBy(() -> model.transform(table))
                .hasMessageContaining("whether column input belongs to the prompt: the model was trained without it");
        assertThat(model.setInputCol("instruction").transform(table).columns()).contains("input");
        assertThatThrownBy(() -> trainedOn(Map.of("prompt", "instruction", "system", "rules"))
                        .transform(table.drop("input")))
                .hasMessageContaining("Missing value: the column rules");
        assertThatThrownBy(() ->
                        trainedOn(Map.of("prompt", "{body} {instruction}")).transform(table))
                .hasMessageContaining("Missing value: the column body");
    }

    @Test
    void aFilesNumbersAreNotTakenForPartsOfThePrompt() throws IOException {
        data.file("a.jsonl", "{'instruction':'Translate.','difficulty':4.0,'chat_history':0.5}");
        Dataset<Row> table =
                new FileRows(SharedSpark.session(), folder.resolve("a.jsonl").toString()).all();
        PolicyModel model = trainedOn(Map.of("prompt", "instruction", "prompt_input", "input"));

        assertThat(model.transform(table).columns()).contains("difficulty");
        assertThat(trainedOn(Map.of()).transform(table).columns()).contains("difficulty");
    }

    @Test
    void anAttributeNamedSystemDoesNotReplaceTheTrainedSystemMessage() throws IOException {
        Dataset<Row> table = SharedSpark.session().sql("SELECT 'It is down.' question, 'SAP' system");
        PolicyModel model = trainedOn(Map.of("prompt", "question"));
        assertThat(model.transform(table).columns()).contains("system");

        String source = model.getOrDefault(model.getParam("source")).toString();
        Files.writeString(Path.of(source, "waggle_prompts.yaml"), "prompts: {type: chat, system: Classify.}");
        PolicyModel instructed = new PolicyModel().setSource(source);

        assertThatThrownBy(() -> instructed.transform(table))
                .hasMessageContaining("whether column system replaces the model's system message");
        assertThat(instructed.transform(table.drop("system")).columns()).contains("question");
    }

    @Test
    void anEvaluationStopsWhereARunWould() throws IOException {
        rows(
                "a.jsonl",
                "{'prompt':[{'role':'user','content':'Who is #?'}],'context':'It is agent 9# of old.','answer':'#'}");
        String[] command = {
            "evaluate",
            data.model().toString(),
            "--task=" + folder.resolve("a.jsonl"),
            "--reward=exact-match",
            "--max-tokens=2"
        };

        assertThat(Waggle.run(command).err())
                .contains("would not see column context", "--allow-warnings ambiguous-column");
        Waggle.Outcome allowed =
                Waggle.run(Stream.concat(Stream.of(command), Stream.of("--allow-warnings=ambiguous-column"))
                        .toArray(String[]::new));
        assertThat(allowed.code()).as(allowed.err()).isZero();
    }

    @Test
    void anAnswerWithAliasesIsTrainedAsItsValueAndJudgedByAll() throws IOException {
        String task = rows("a.jsonl", "{'question':'Who is #?','answer':{'value':'Ann','aliases':['Annie','Ann']}}");

        assertThat(data.shown(task, "sft")).contains("[[Ann<|im_end|>]]");
        assertThat(data.shown(task, GRPO, "rewards.r=exact-match")).contains("ground truth: [\"Annie\"");
    }

    @Test
    void theMetadataOfDocumentsIsNoClass() throws IOException {
        data.shown(
                rows("a.jsonl", "{'text':'A page.','content_mime_type':'<html|pdf>','meta':{'topic':'<art|law>'}}"),
                "sft");

        assertThat(data.refusals()).isEmpty();
    }

    @Test
    void marksOfSplitsAreAppliedOrStopTheRun() throws IOException {
        String row = "{'question':'What is # plus 2?','answer':'#','%s':'<train|test>'}";
        String byDefault = "task.held-out=marked";

        assertThat(data.shown(rows("a.jsonl", row.formatted("partition")), "sft", byDefault))
                .contains("2 to train on, 2 held out");
        data.shown(rows("f.jsonl", row.formatted("split").replace("train", "restval")), "sft", byDefault);
        assertThat(data.refusals()).isEmpty();
        data.shown(rows("b.jsonl", row.formatted("usage")), "sft", byDefault);
        assertThat(data.refusals()).singleElement().asString().contains("column usage", "a column named split");
        for (String flags : List.of("<true|false>", "<true|null>")) {
            String task = rows("c.jsonl", "{'question':'Add #.','answer':'#','is_test':%s}".formatted(flags));
            assertThat(data.shown(task, "sft", byDefault)).contains("2 to train on, 2 held out");
            assertThat(data.refusals()).isEmpty();
        }
        data.shown(rows("d.jsonl", "{'question':'Add #.','answer':'#','is_dev':<true|null>}"), "sft", byDefault);
        assertThat(data.refusals()).singleElement().asString().contains("column is_dev", "true and none");
        data.shown(
                rows("e.jsonl", "{'text':'Help #.','label':'<bill|login>','usage':'<train|test>'}"), "sft", byDefault);
        assertThat(data.refusals()).singleElement().asString().contains("column usage seems to mark splits");
    }

    @Test
    void aRunStopsIfMostRowsAreDroppedWithoutASettingThatSaysSo() throws IOException {
        String article = "{'text':'%s'}".formatted("x y z ".repeat(50_000));
        String articles = data.file("a.jsonl", "{'text':'Short.'}", article, article);
        String blank = "{'prompt':'Hi','response':''}";

        data.shown(articles, "sft");
        assertThat(data.refusals()).singleElement().asString().contains("many rows", "a longer context");
        data.shown(articles, "sft", "task.max-tokens=20");
        assertThat(data.refusals()).isEmpty();
        data.shown(data.file("b.jsonl", blank, blank, blank.replace("''", "'Ho'")), "sft");
        assertThat(data.refusals()).singleElement().asString().contains("the completion is empty in 2 rows");
    }
}
