package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.waggle.ml.PolicyModel;

/**
 * Tables of companies and of the Hub train, unless the model needs a column that it would not get.
 *
 * <p>A table is written as {@code column=value; …}. In a value, # is the row's number, NAME and WORD are a name and a
 * word of that row alone, {@code <a|b>} is a random choice, and {@code [a|b]} is the same choice throughout the row.
 */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class OrdinaryTablesIT {
    private static final int ROWS = 120;
    private static final Pattern CHOICE = Pattern.compile("<([^<>]*)>|\\[([^\\[\\]]*)]");
    private static final List<String> SYLLABLES = List.of("ka lo mi ren su ta vo ber din fa gu hol".split(" "));

    private static final String TICKET = "question=My order 10# is <late|damaged|missing>. What now?; "
            + "answer=Sorry about the trouble with order 10#. We will <resend|refund> it for you today.; ";
    private static final String FAQ = "question=How do I <reset|change|delete|export> my <password|address|plan>?; "
            + "answer=<Open|Go to|Visit> <the settings|your account|the portal>, and follow the steps.; ";
    private static final String ATTRIBUTES = "ticket_id=TCK-50#; customer=NAME Holdings Inc.; "
            + "department=<Customer Success EMEA|Billing and Payments|Technical Support Tier 2>; "
            + "reviewed_by=<Mary Jane Watson|Jean Claude van Dam|Ana Maria Silva>; review_status=<open|closed|done>; "
            + "product_name=<Acme Cloud Backup Pro|Acme Mail for Teams>; channel=<web chat widget|phone|email>; "
            + "is_premium=<true|false>; escalated=<yes|no>; created=2026-03-0<1|2|3>; region=<North|South|East|West>";
    private static final String PASSAGE = "The town of NAME lies on the river, and was founded by traders who came"
            + " there for the salt, the timber and the fish in the year 1#.";

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    private static String row(String table, int number) {
        SplittableRandom random = new SplittableRandom(number);
        int shared = random.nextInt(60);
        String word = SYLLABLES.get(number % 12) + SYLLABLES.get(number / 12);
        ObjectNode row = JsonNodeFactory.instance.objectNode();
        for (String column : table.split("; ")) {
            String[] parts = column.split("=", 2);
            String value = CHOICE.matcher(parts[1]).replaceAll(choice -> {
                String[] options = choice.group(choice.group(1) == null ? 2 : 1).split("\\|", -1);
                return options[choice.group(1) == null ? shared % options.length : random.nextInt(options.length)];
            });
            row.put(
                    parts[0],
                    value.replace("#", "" + number).replace("NAME", "Mc" + word).replace("WORD", word));
        }
        return row.toString();
    }

    private String file(String table) throws IOException {
        return data.file(
                "a.jsonl",
                IntStream.range(0, ROWS).mapToObj(number -> row(table, number)).toArray(String[]::new));
    }

    static Stream<String> tablesThatTrain() {
        return Stream.of(
                TICKET + ATTRIBUTES,
                FAQ + ATTRIBUTES,
                TICKET + "summary_line=Problem with the WORD order; resolution=<The parcel was sent again to the"
                        + " customer.|The money was paid back in full.>; follow_up=<|||||Call again on day #, please.>",
                "prompt=Write to lead 10#.; completion=Hello, shall we talk? Regards, [Mary Watson|Omar Haddad]; "
                        + "sales_rep=[Mary Watson|Omar Haddad]; account=NAME and Sons Ltd.; lead_score=<10|55|90>; "
                        + "address=# Baker Street, Apt 4, London NW1 6XE, United Kingdom; email_verified=<true|false>; "
                        + "stage=<Closed Won|In Negotiation|Qualified>; contact=WORD@example.com",
                "instruction=Describe the NAME kettle.; output=The NAME kettle boils fast.; sku=KT-70#; "
                        + "listing=NAME Steel Kettle with Filter 1.7 L Matte Black Edition; in_stock=<1|0>; "
                        + "brand=<Home and Hearth|Blue River Goods>; product_rating=<3.5|4.0|4.5>",
                TICKET + "order_status=<shipped|failed|returned>; environment=<dev|test>; "
                        + "approval=<approved|pending>; agent_notes=I called the depot about parcel # twice.",
                "question=订单10#什么时候到？; answer=订单10#明天送到。; 部门=<客户成功部华东区|技术支持二线团队>; 渠道=<在线客服|电话>",
                "id=5733be#; title=<University of Notre Dame|History of the Hanse>; context=" + PASSAGE
                        + "; question=When was NAME founded?; answer=1#",
                "instruction=Tell me about NAME.; context=<|" + PASSAGE
                        + ">; response=It is a town.; category=<open_qa|closed_qa|brainstorming>",
                "question=is NAME on a river; answer=<yes|no>; passage=" + PASSAGE + "; title=List of towns in NAME",
                "question=Which town is number 10#?; answer=NAME; wiki_page=NAME; collection=<Pub Quiz Night|Trivia>",
                "text=" + PASSAGE + "; department=<Customer Success EMEA|Legal and Compliance>; owner=NAME de la Cruz",
                "prompt=Translate: the WORD is here; completion=WORD ist hier; corpus=<News Commentary v16|Europarl>; "
                        + "translator=NAME Maria Schmidt");
    }

    @ParameterizedTest
    @MethodSource("tablesThatTrain")
    void attributesOfRowsDoNotStopARun(String table) throws IOException {
        data.shown(file(table), "sft");

        assertThat(data.refusals()).isEmpty();
    }

    static Stream<String> tablesThatStop() {
        return Stream.of(
                "not see column details: " + TICKET + ATTRIBUTES + "; details=The box of order # came open and wet.",
                "column review_status may mark: " + TICKET + "review_status=<approved|rejected|needs edit>",
                "column moderation may mark: " + TICKET + "moderation=<passed|passed|failed>",
                "column is_helpful may mark: " + TICKET + "is_premium=<true|false>; is_helpful=<true|false>",
                "not see column customer: question=Where is order 10#?; answer=Dear NAME, it is on the way.; "
                        + "channel=<chat|phone>; customer=NAME Smith",
                "not see column plan: question=What is the limit of <seats|projects|files|calls>?; "
                        + "answer=[Five|Fifty|No limit].; ticket=T-#; channel=<chat|phone>; plan=[Free|Team|Enterprise]",
                "not see column product_name: instruction=Write a slogan.; output=Mornings are better with it, #.; "
                        + "product_name=NAME Kettle",
                "not see column section: question=Who came in year 1#?; answer=Traders; section="
                        + PASSAGE.replace("NAME", "<Bergen|Visby|Riga>").replace("#", "200"),
                "not see column sentence1: question=Does it follow that NAME is outside?; answer=<yes|no|maybe>; "
                        + "genre=<fiction|travel>; sentence1=NAME walks a dog.",
                "not see column english: instruction=Translate into <German|French|Dutch|Czech|Polish>.; "
                        + "output=Satz #; english=good WORD",
                "not see column target_lang: prompt=The WORD is here.; completion=Satz #; target_lang=<de|fr>",
                "not see column report: prompt=Sum up report 10#.; completion=A town grew.; report=" + PASSAGE,
                "not see column 病史: question=病人10#该怎么办？; answer=请多休息。; 病史=患者咳嗽#天，伴有发热。",
                "--label-col intent: text=Please cancel order 10#.; channel=<chat|phone>; intent=<cancel|track>");
    }

    @ParameterizedTest
    @MethodSource("tablesThatStop")
    void aColumnThatMattersStopsARun(String refusalAndTable) throws IOException {
        String[] parts = refusalAndTable.split(": ", 2);

        data.shown(file(parts[1]), "sft");

        assertThat(data.refusals()).singleElement().asString().contains(parts[0]);
    }

    private Dataset<Row> questions(String table) throws IOException {
        file(table);
        return SharedSpark.session()
                .read()
                .json(folder.resolve("a.jsonl").toString())
                .drop("answer");
    }

    @Test
    void inferenceStopsAtTextsButNotAtAttributes() throws IOException {
        PolicyModel model = new PolicyModel().setSource(data.model().toString());

        assertThat(model.transform(questions(TICKET + ATTRIBUTES)).columns()).contains("department", "prediction");
        assertThat(model.transform(questions(FAQ + ATTRIBUTES)).columns()).contains("department", "prediction");
        assertThatThrownBy(() -> model.transform(questions(TICKET + "details=The box of order # came open and wet.")))
                .hasMessageContaining("whether column details belongs");
        String lookup = "question=Which country is it in?; city=NAME";
        assertThatThrownBy(() -> model.transform(questions(lookup)))
                .hasMessageContaining("whether column city belongs");
    }

    @ParameterizedTest
    @CsvSource({
        "is_test, true, false",
        "IsTest, 1, 0",
        "in_validation_set, yes, ''",
        "holdout, Y, N",
        "is_train, false, true",
        "test_set, true, false",
        "test_set, test, train",
        "is_testing, 1, 0",
        "use_for_training, false, true",
        "fold, test, train"
    })
    void markedRowsAreHeldOutBesideStatedColumns(String column, String test, String train) throws IOException {
        String task = marked(column, test, train);
        String stated = "task.columns={prompt: question, answer: answer}";

        for (String rows : List.of(task, data.asParquet("a.jsonl", "a.parquet"))) {
            assertThat(data.shown(rows, "sft", stated, "task.held-out=marked")).contains("15 to train on, 5 held out");
            assertThat(data.warnings()).isEmpty();
        }
        assertThat(data.shown(task, "sft", stated)).contains("20 to train on");
    }

    @ParameterizedTest
    @CsvSource({
        "usage, test, train",
        "is_dev, true, false",
        "train, false, true",
        "test, true, false",
        "validation, 1, 0",
        "eval, yes, no",
        "Usage, PublicTest, Training",
        "split, 2, 0",
        "split, 测试, train"
    })
    void doubtfulMarksStopARunUntilItsHeldOutRowsAreStated(String column, String test, String train)
            throws IOException {
        String task = marked(column, test, train);
        String stated = "task.columns={prompt: 'Say: {question}', answer: answer}";

        for (String rows : List.of(task, data.asParquet("a.jsonl", "a.parquet"))) {
            data.shown(rows, "sft", stated, "task.held-out=marked");
            assertThat(data.refusals()).singleElement().asString().contains(column + " seems to mark splits");
            data.shown(rows, "sft", stated, "task.held-out=0.05");
            assertThat(data.refusals()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "split, train/train/validate/test, '10 to train on, 5 held out'",
        "split, trn/trn/val/tst, '10 to train on, 5 held out'",
        "split, train/restval/dev/devtest, '10 to train on, 5 held out'",
        "split, trainval/trainval/trainval/test, '15 to train on, 5 held out'",
        "fold, 0/1/2/test, '15 to train on, 5 held out'",
        "subset, math/code/train/bus, '18 to train on, 2 held out'",
        "category, training/testing/billing/billing, '18 to train on, 2 held out'"
    })
    void rowsAreSplitByMarksThatCanBePlaced(String column, String marks, String counts) throws IOException {
        assertThat(shownWithMarks(column, marks)).contains(counts);
        assertThat(data.refusals()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "split, train/train/tune/test, marked as \"tune\" would",
        "split, fit/fit/tune/test, marked as \"fit\" or \"tune\" would",
        "set, train/train/val/final, marked as \"final\" would",
        "usage, train/train/tune/test, all its rows would"
    })
    void anUnknownMarkBesideKnownOnesStopsARun(String column, String marks, String reason) throws IOException {
        shownWithMarks(column, marks);

        assertThat(data.refusals()).singleElement().asString().contains(column + " seems to mark splits", reason);
    }

    private String shownWithMarks(String column, String marks) throws IOException {
        String[] each = marks.split("/", -1);
        String task = data.file(
                "a.jsonl",
                IntStream.range(0, 20)
                        .mapToObj(i ->
                                "{'question':'Add %d.','answer':'%d','%s':'%s'}".formatted(i, i, column, each[i % 4]))
                        .toArray(String[]::new));
        return data.shown(task, "sft", "task.columns={prompt: question, answer: answer}", "task.held-out=marked");
    }

    @Test
    void aFlagThatHasARoleMarksNoRows() throws IOException {
        String task = marked("is_test", "true", "false");

        assertThat(data.shown(task, "sft", "task.columns={prompt: question, answer: is_test}", "task.held-out=marked"))
                .doesNotContain("5 held out");
    }

    private String marked(String column, String test, String train) throws IOException {
        return data.file(
                "a.jsonl",
                IntStream.range(0, 20)
                        .mapToObj(i -> "{'question':'Add %d.','answer':'%d','note':'It came on day 9%d.','%s':'%s'}"
                                .formatted(i, i, i, column, i < 5 ? test : train))
                        .toArray(String[]::new));
    }
}
