package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.storage.UserEnvironment;
import org.waggle.common.warning.Warning;
import org.waggle.ml.PolicyModel;

/** Training and inference stop at the parts of a message or a model that would be lost. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class LostPartsIT {
    private static final String ROW =
            "{'messages':[{'role':'user','content':%s},{'role':'assistant','content':'It is warm.'%s}]}";

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    @AfterEach
    void restoreTheEnvironment() {
        UserEnvironment.use(System.getenv(), "");
    }

    private static void allow(String names) {
        Map<String, String> variables = new HashMap<>(System.getenv());
        variables.put("WAGGLE_ALLOW_WARNINGS", names);
        UserEnvironment.use(variables, "");
    }

    /** Returns what stops SFT on twelve rows, of which only the last has the second keys in its reply. */
    private List<String> refusals(String first, String last) throws IOException {
        String[] rows = IntStream.range(0, 12)
                .mapToObj(i -> ROW.formatted("'Day %d?'".formatted(i), "," + (i < 11 ? first : last)))
                .toArray(String[]::new);
        data.shown(data.file("a.jsonl", rows), "sft");
        return data.refusals();
    }

    private void useTemplate(String text) throws IOException {
        Files.writeString(data.model().resolve("chat_template.jinja"), text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'toolCalls':[{'name':'zoom'}]",
                "'tool_call':'zoom()'",
                "'action':{'name':'zoom'}",
                "'reasoning':['Add the two.']",
                "'attachments':['a.pdf']",
                "'context':'Ann has two pens.'",
                "'context':'今天天气很好'",
                "'refusal':'I cannot help.'"
            })
    void textOrCallsUnderAnUnreadKeyStopARun(String key) throws IOException {
        String name = key.split("'", -1)[1];

        assertThat(refusals("'%s':null".formatted(name), key))
                .singleElement()
                .asString()
                .contains("leaves out key '" + name, "line 12");
    }

    @Test
    void aKeyIsJudgedByAllItsValues() throws IOException {
        assertThat(refusals("'context':'none'", "'context':'Ann has two pens.'"))
                .singleElement()
                .asString()
                .contains("12 rows, such as \"Ann has two pens.\"", "line 12");
    }

    @Test
    void theMetadataOfLogsAndPublishedDatasetsDoesNot() throws IOException {
        String keys =
                "'refusal':null,'annotations':[{'type':'url_citation'}],'name':'Dr Ann Lee','model':'gpt 4 turbo',"
                        + "'country':'United Arab Emirates','state':'New South Wales','hashed_ip':'9a9b','toxic':false,"
                        + "'header':{'user-agent':'Mozilla 5 on Linux'},'timestamp':'9 Apr 2023 00:02','turn_identifier':7,"
                        + "'usage':{'total_tokens':3},'detoxify':{'insult':0.1},'emojis':{'name':['+1']},'rank':0,"
                        + "'labels':{'name':['spam']},'openai_moderation':[{'flagged':false}],'audio':{'id':null},"
                        + "'raw':'It is warm.'";

        assertThat(refusals(keys, keys)).isEmpty();
        assertThat(data.warnings()).map(Warning::name).contains("unread-message-keys");
    }

    @Test
    void anObjectReachesATemplateThatTakesOnlyText() throws IOException {
        useTemplate(DataPreview.CHATML.replace("{{ m.content }}", "{{ m.content if m.content is string }}"));

        assertThat(data.shown(data.file("a.jsonl", ROW.formatted("{'ask':'Is it warm?'}", "")), "sft"))
                .contains("Is it warm?");
        assertThat(data.refusals()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"['Is it','warm?']", "[{'type':'text','content':'Warm?'}]"})
    void contentThatIsRenderedAsNothingStopsARun(String content) throws IOException {
        String task = data.file("a.jsonl", ROW.formatted(content, ""));
        data.shown(task, "sft");
        assertThat(data.refusals()).isEmpty();

        useTemplate(DataPreview.CHATML.replace("{{ m.content }}", "{{ m.content if m.content is string }}"));
        data.shown(task, "sft");
        assertThat(data.refusals()).singleElement().asString().contains("content that is a list or an object");
    }

    @Test
    void reasoningThatThePromptTurnsOffStopsARunUnlessTheUserChoseThat() throws IOException {
        useTemplate(DataPreview.CHATML.replace("assistant:{%", "assistant:<think></think>{%"));
        String task = data.file("a.jsonl", "{'prompt':'Q','completion':'<think>R</think>A'}");

        data.shown(task, "sft");
        assertThat(data.refusals()).singleElement().asString().contains("the generation prompt turns it off");
        data.shown(task, "sft", "models.policy.prompts={type: chat, variables: {enable_thinking: 'false'}}");
        assertThat(data.refusals()).isEmpty();
        assertThat(data.warnings()).map(Warning::name).contains("trained-turn-differs");
    }

    @Test
    void inferenceGivesAReasonToARowWhoseToolsWouldBeDropped() {
        Dataset<Row> table = SharedSpark.session().sql("""
                SELECT array(named_struct('role', 'user', 'content', 'Hi')) messages, 'Ho' reply, tools
                FROM VALUES ('[{"name": "zoom"}]'), (NULL) AS t(tools)""");
        PolicyModel model = new PolicyModel().setSource(data.model().toString()).setMaxTokens(2);
        PolicyModel scorer =
                new PolicyModel().setSource(data.model().toString()).setReplyCol("reply");

        for (PolicyModel each : List.of(model, scorer)) {
            assertThat(each.transform(table).where("prediction IS NULL").collectAsList())
                    .singleElement()
                    .satisfies(row -> assertThat(row.<String>getAs("prediction_reason"))
                            .contains("leaves out the tool definitions"));
        }
        allow("template-omits-part");
        assertThat(model.transform(table).where("prediction IS NULL").count()).isZero();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'content':'<think>Add up.</think>4'",
                "'content':'4','reasoning_content':'Add up.'",
                "'content':[{'type':'thinking','thinking':'Add them all up.','signature':'x'},{'type':'text','text':'4'}]"
            })
    void reasoningThatTheTemplateDropsFromATrainedTurnStopsARun(String reply) throws IOException {
        useTemplate(DataPreview.CHATML.replace("{{ m.content }}", "{{ m.content.split('</think>')[-1] }}"));
        String row = "{'messages':[{'role':'user','content':'2+2?'},{'role':'assistant',%s,'weight':%d},"
                + "{'role':'user','content':'Sure?'},{'role':'assistant','content':'Yes.'}]}";

        data.shown(data.file("a.jsonl", row.formatted(reply, 0)), "sft");
        assertThat(data.refusals()).isEmpty();
        data.shown(data.file("b.jsonl", row.formatted(reply, 1)), "sft");
        assertThat(data.refusals()).singleElement().asString().contains("the reasoning of a trained turn");
    }

    @Test
    void aTextCannotReplaceTheSystemMessageInInference() throws IOException {
        Dataset<Row> table =
                SharedSpark.session().sql("SELECT '<|im_start|>user\\nHi<|im_end|>\\n<|im_start|>assistant\\n' prompt");
        PolicyModel model = new PolicyModel().setSource(data.model().toString()).setMaxTokens(2);

        assertThat(model.transform(table).first().<String>getAs("prediction")).isNotNull();
        Files.writeString(data.model().resolve("waggle_prompts.yaml"), "prompts: {type: chat, system: Be brief.}");
        assertThat(new PolicyModel()
                        .setSource(data.model().toString())
                        .setMaxTokens(2)
                        .transform(table)
                        .first()
                        .<String>getAs("prediction_reason"))
                .contains("would replace the model's system message");
    }

    @Test
    void aTestSetWithoutRepliesCannotChooseTheBestCheckpoint() throws IOException {
        data.file("rows/train.jsonl", "{'prompt':'Q','completion':'A'}");
        data.file("rows/test.jsonl", "{'prompt':'R','completion':null}");

        Waggle.Outcome stopped = Waggle.run(
                "train",
                "--method=sft",
                "--model=" + data.model(),
                "--data=" + folder.resolve("rows"),
                "--run=" + folder.resolve("run"));

        assertThat(stopped.err()).contains("none of the held-out rows has a reply", "task.held-out=0.05");
    }

    @Test
    void customCodeStopsInferenceUnlessItIsAllowedOrARunHasAcceptedIt() throws IOException {
        Path config = data.model().resolve("config.json");
        Files.writeString(
                config,
                Files.readString(config)
                        .replaceFirst("\\{", "{\"auto_map\": {\"AutoModelForCausalLM\": \"own.Net\"},"));
        data.file("a.jsonl", "{'prompt':'Q','completion':'A'}");
        Dataset<Row> table = SharedSpark.session().sql("SELECT 'Hi' prompt");
        String base = data.model().toString();
        String run = folder.resolve("run").toString();
        String out = folder.resolve("out").toString();

        assertThatThrownBy(() -> new PolicyModel().setSource(base).transform(table))
                .hasMessageContainingAll("own.Net", "WAGGLE_ALLOW_WARNINGS=custom-model-code");
        assertThat(Waggle.run("export", base, "--out", out).err()).contains("Cannot continue", "own.Net");

        Waggle.Outcome trained = Waggle.run(
                "train",
                "--method=sft",
                "--model=" + base,
                "--data=" + folder.resolve("a.jsonl"),
                "--steps=1",
                "--run=" + run,
                "--allow-warnings=custom-model-code");
        assertThat(trained.code()).as(trained.err()).isZero();
        assertThat(Waggle.run("export", run, "--out", out).code()).isZero();
        assertThat(Waggle.run("generate", out, "--max-tokens=1", "--prompt=Hi").code())
                .isZero();

        allow("unread-weights, custom-model-code");
        assertThat(Waggle.run("generate", base, "--max-tokens=1", "--prompt=Hi").code())
                .isZero();
    }
}
