package org.waggle.driver.dataset.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.hadoop.conf.Configuration;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.storage.Storage;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.format.RowProblem;
import org.waggle.driver.dataset.format.TrlRow;
import org.waggle.driver.dataset.reader.FileRecords;
import org.waggle.driver.dataset.reader.LineDecoder;
import org.waggle.driver.dataset.reader.TypedRow;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.source.MediaReferences;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.ReservedValues;
import org.waggle.driver.dataset.validation.ValidatedRows;
import org.waggle.executor.prompt.image.ImageFile;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.prompt.task.DataFormat;
import org.waggle.executor.score.reward.external.TrlReward;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Nothing here decodes an image, so the files hold words. In a row, {@code #cat} is that word in Base64. */
class RowImagesTest {
    private static final Storage STORAGE = new Storage(new Configuration());
    private static final Map<String, String> TEXT = Map.of("prompt", "q", "prompt_images", "i");
    private static final Map<String, String> CHAT = Map.of("messages", "m", "prompt_images", "i");
    private static final String PLACEHOLDER = "{'type':'image'}";
    private static final String QUESTION = "{'type':'text','text':'What?'}";

    @TempDir
    private Path folder;

    @BeforeEach
    void writeFile() throws IOException {
        Files.writeString(folder.resolve("my cat.png"), "cat");
    }

    private JsonNode decoded(Map<String, String> columns, String json) throws BadRow {
        String line = Pattern.compile("#(\\w+)")
                .matcher(json.replace('\'', '"').replace("DIR", folder.toString()))
                .replaceAll(
                        word -> Base64.getEncoder().encodeToString(word.group(1).getBytes(UTF_8)));
        Object[] values = {
            line.getBytes(UTF_8), "", folder.resolve("rows.jsonl").toUri().toString(), 1L
        };
        return new ImageRows(
                        new LineDecoder(DataFormat.JSONL), columns, new MediaReferences(STORAGE, folder.toString()))
                .decode(new GenericRowWithSchema(values, FileRecords.SCHEMA));
    }

    private Problem problem(Map<String, String> columns, String json) throws BadRow {
        JsonNode row = decoded(columns, json);
        return new RowImages(row).addedTo(new RowProblem(Settings.of(columns), true, false).of(row));
    }

    private static List<String> images(Problem problem) {
        return ProblemImages.of(problem).stream()
                .map(file -> new String(file, UTF_8))
                .toList();
    }

    private static String user(String... parts) {
        return "{'role':'user','content':[%s]}".formatted(String.join(",", parts));
    }

    private static String messages(Problem problem) {
        return problem.chat().json().replace('"', '\'').replaceAll("^\\{'messages':\\[|]}$", "");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'#cat'",
                "'data:image/png;base64,#cat'",
                "'my cat.png'",
                "'DIR/my cat.png'",
                "{'bytes':'#cat','path':'gone.png'}",
                "{'bytes':null,'path':'DIR/my cat.png'}",
                "{'origin':'file://DIR/my%20cat.png','nChannels':3}",
                "['#cat',null]",
                "'[\\'my cat.png\\']'"
            })
    void everyFormOfAnImageGivesTheSameProblem(String image) throws BadRow {
        Problem problem = problem(TEXT, "{'q':'What?','i':%s}".formatted(image));

        assertThat(images(problem)).containsExactly("cat");
        assertThat(problem.extra()).containsOnlyKeys(ReservedExtra.IMAGES);
        assertThat(problem).isEqualTo(problem(TEXT, "{'q':'What?','i':'#cat'}"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"null", "''", "[]", "{'bytes':null,'path':null}"})
    void aRowWithoutAnImageIsARowOfText(String image) throws BadRow {
        assertThat(problem(TEXT, "{'q':'What?','i':%s}".formatted(image)))
                .isEqualTo(problem(Map.of("prompt", "q"), "{'q':'What?'}"));
    }

    @Test
    void aTemplateBuildsAPathFromColumnsThatItLeavesAlone() throws BadRow {
        Map<String, String> columns = Map.of("prompt", "q", "answer", "name", "prompt_images", "my {name}.png");

        Problem problem = problem(columns, "{'q':'What?','name':'cat'}");

        assertThat(images(problem)).containsExactly("cat");
        assertThat(problem.answer()).isEqualTo("cat");
    }

    @Test
    void theSameQuestionAboutOtherImagesIsAnotherQuestion() throws BadRow {
        List<Problem> problems = List.of(
                problem(TEXT, "{'q':'What?','i':['#cat','#dog']}"),
                problem(TEXT, "{'q':'What?','i':['#dog','#cat']}"),
                problem(TEXT, "{'q':'What?','i':'#cat'}"),
                problem(TEXT, "{'q':'What?'}"));

        assertThat(problems).extracting(Problem::id).doesNotHaveDuplicates();
        assertThat(problems)
                .extracting(problem -> Base64.getEncoder()
                        .encodeToString(ValidatedRows.problem(problem, false, 1).<byte[]>getAs(ValidatedRows.QUESTION)))
                .doesNotHaveDuplicates();
    }

    @Test
    void imagesWithoutPlaceholdersStartTheFirstUserMessage() throws BadRow {
        String system = "{'role':'system','content':'Look.'},";
        String later = ",{'role':'assistant','content':'Pets.'},{'role':'user','content':'Which?'}";

        Problem problem = problem(
                CHAT, "{'m':[%s{'role':'user','content':'What?'}%s],'i':['#cat','#dog']}".formatted(system, later));

        assertThat(messages(problem)).isEqualTo(system + user(PLACEHOLDER, PLACEHOLDER, QUESTION) + later);
        assertThat(images(problem)).containsExactly("cat", "dog");
        assertThat(problem.prompt()).isEqualTo("Which?");
    }

    @Test
    void marksInTheTextOfAMessagePlaceTheImages() throws BadRow {
        String row = "{'m':[{'role':'user','content':'<image>What?<image>'}],'i':[%s]}";

        Problem problem = problem(CHAT, row.formatted("'#cat','#dog'"));

        assertThat(messages(problem)).isEqualTo(user(PLACEHOLDER, QUESTION, PLACEHOLDER));
        assertThat(problem.prompt()).isEqualTo("What?");
        assertThat(problem(CHAT, row.formatted("")).prompt()).isEqualTo("<image>What?<image>");
        assertThatThrownBy(() -> problem(CHAT, row.formatted("'#cat'")))
                .hasMessageContaining("it has 1 image for 2 placeholders (must have one image for each <image>");
    }

    @Test
    void theColumnFillsOnlyThePartsThatHaveNoImage() throws BadRow {
        String padded = user(
                "{'type':'image','image':null,'text':null,'index':0}",
                "{'type':'text','image':null,'text':'What?','index':null}",
                "{'type':'image','image':'#bee'}",
                PLACEHOLDER);

        Problem problem = problem(CHAT, "{'m':[%s],'i':['#cat','#dog']}".formatted(padded));

        assertThat(messages(problem)).isEqualTo(user(PLACEHOLDER, QUESTION, PLACEHOLDER, PLACEHOLDER));
        assertThat(images(problem)).containsExactly("cat", "bee", "dog");
        assertThat(problem.prompt()).isEqualTo("What?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'type':'image','image':{'bytes':'#cat'}}",
                "{'type':'image','path':'my cat.png'}",
                "{'type':'image','base64':'#cat'}",
                "{'type':'image','url':'file://DIR/my cat.png'}",
                "{'type':'input_image','image_url':'data:image/png;base64,#cat'}",
                "{'type':'image_url','image_url':{'url':'data:image/png;base64,#cat','detail':'low'}}"
            })
    void aPartMayHoldItsImageWhichAColumnMayRepeat(String part) throws BadRow {
        for (String column : List.of("null", "['#cat']")) {
            Problem problem = problem(CHAT, "{'m':[%s],'i':%s}".formatted(user(QUESTION, part), column));

            assertThat(messages(problem)).isEqualTo(user(QUESTION, PLACEHOLDER));
            assertThat(images(problem)).containsExactly("cat");
        }
    }

    @Test
    void aPairThatRepeatsItsPromptShowsItsImageOnce() throws BadRow {
        String side = "[" + user("{'type':'image','image':'#cat'}", QUESTION) + ",{'role':'assistant','content':'%s'}]";
        String json = "{'q':'What?','c':%s,'r':%s}".formatted(side.formatted("A cat."), side.formatted("A dog."));
        Map<String, String> implicit = Map.of("chosen", "c", "rejected", "r");
        JsonNode row = decoded(implicit, json);

        assertThat(List.of(
                        problem(implicit, json),
                        problem(Map.of("prompt", "q", "chosen", "c", "rejected", "r"), json),
                        new RowImages(row)
                                .addedTo(TrlRow.ofPair(Settings.of(implicit), row)
                                        .problem(Settings.of(implicit), row))))
                .allSatisfy(problem -> {
                    assertThat(messages(problem)).isEqualTo(user(PLACEHOLDER, QUESTION));
                    assertThat(images(problem)).containsExactly("cat");
                    assertThat(problem.prompt()).isEqualTo("What?");
                    assertThat(problem.extra())
                            .containsEntry("chosen", "A cat.")
                            .containsEntry("rejected", "A dog.");
                });
    }

    @Test
    void aRowOfTheRolloutsTableHasItsImagesInItsChat() throws BadRow {
        String chat = "{'messages':[%s]}".formatted(user("{'type':'image','image':'DIR/my cat.png'}", QUESTION));

        Problem problem = problem(
                Map.of("prompt", "prompt", "chat", "chat"),
                "{'prompt':'Why?','chat':'%s'}".formatted(chat.replace("'", "\\'")));

        assertThat(messages(problem)).isEqualTo(user(PLACEHOLDER, QUESTION.replace("What", "Why")));
        assertThat(images(problem)).containsExactly("cat");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'type':'image'}                 | ['#cat','#dog']          | it has 2 images for 1 placeholder (must have
        {'type':'image'}                 | null                     | it has 0 images for 1 placeholder (must have
        {'type':'image','image':'#bee'}  | '#cat'                   | it has 1 image for 0 placeholders (must have
        {'type':'image'}                 | 'gone.png'               | gone.png is no file (on a cluster, every executor
        {'type':'image'}                 | 'http://localhost/a.png' | column 'i': its image is a web address
        {'type':'image'}                 | 7                        | column 'i': its image is a number (must be bytes
        {'type':'image'}                 | 'a=b'                    | column 'i': its image is neither a path nor valid Base64
        {'type':'image'}                 | {'width':3}              | column 'i': its image has neither bytes nor a path
        {'type':'video'}                 | '#cat'                   | column 'm' has a message with a part of type video (must be text)
        """)
    void aBadRowSaysWhatIsWrong(String part, String image, String message) {
        assertThatThrownBy(() -> problem(CHAT, "{'m':[%s],'i':%s}".formatted(user(part, QUESTION), image)))
                .isInstanceOf(BadRow.class)
                .hasMessageContaining(message);
    }

    @Test
    void anImageOutsideThePromptIsRefused() throws BadRow {
        String answer = "{'role':'assistant','content':[{'type':'image','image':'#cat'}]}";
        JsonNode trailing = decoded(
                CHAT,
                "{'m':[%s,{'role':'assistant','content':'No.'},%s]}"
                        .formatted(user(QUESTION), user("{'type':'image','image':'#cat'}")));

        assertThatThrownBy(() -> problem(CHAT, "{'m':[%s,%s]}".formatted(user(QUESTION), answer)))
                .hasMessageContaining("only a vision-language model reads images, and only in the user's messages");
        assertThatThrownBy(() ->
                        new RowImages(trailing).addedTo(new RowProblem(Settings.of(CHAT), true, true).of(trailing)))
                .hasMessageStartingWith("it has an image after its prompt");
    }

    @Test
    void aHugeFileIsRefusedWithoutBeingReadWhole() throws IOException {
        try (RandomAccessFile file =
                new RandomAccessFile(folder.resolve("huge.png").toFile(), "rw")) {
            file.setLength(3L << 30);
        }

        assertThatThrownBy(() -> problem(TEXT, "{'q':'What?','i':'huge.png'}"))
                .hasMessage("its images are larger than the limit of 80 MB (shrink them)");
    }

    @Test
    void theColumnsForRewardsHoldOnlyAReference() throws BadRow {
        JsonNode row = decoded(TEXT, "{'q':'What?','i':'#cat','n':1}");
        String schema = "{'fields':[{'name':'i','type':'binary'},{'name':'n','type':'long'}]}".replace('\'', '"');
        RequiredColumns required = RequiredColumns.NONE.with(new TreeMap<>(
                Map.of("r", new TrlReward("r.py", "r", "", 1, TrlReward.Messages.TEXT, TrlReward.Location.EXECUTORS))));
        String reference = new ImageFile("cat".getBytes(UTF_8)).reference();

        Problem problem = ReservedValues.withColumns(
                required,
                Settings.of(TEXT),
                row,
                TypedRow.typed(schema, "{\"i\":\"Y2F0\",\"n\":1}"),
                problem(TEXT, "{'q':'What?','i':'#cat'}"));

        assertThat(problem.extra().toString()).containsOnlyOnce("Y2F0");
        assertThat(problem.extra().get(ReservedExtra.COLUMNS))
                .isEqualTo("{\"i\":\"%s\",\"n\":1,\"q\":\"What?\"}", reference);
        assertThat(problem.extra().get(ReservedExtra.ROW))
                .contains(reference, "long", "multimodal")
                .doesNotContain("binary");
    }
}
