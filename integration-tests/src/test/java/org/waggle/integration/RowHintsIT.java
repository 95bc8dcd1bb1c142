package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.types.Metadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.waggle.common.recipe.resolve.Setting;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** What check and train show of rows that are easily misread. JSON is written with single quotes. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class RowHintsIT {
    private static final String CHATML = DataPreview.CHATML;
    private static final String RENDERED = "<|im_start|>user:Hi<|im_end|><|im_start|>assistant:";
    private static final String USER = "{'role':'user','content':'Hi'}";
    private static final String CHAT = "{'messages':[" + USER + ",{'role':'assistant','content':'No'}]}";
    private static final String GRPO = DataPreview.GRPO;

    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    private String file(String name, String... lines) throws IOException {
        return data.file(name, lines);
    }

    private String shown(String task, String phase, String... overrides) throws IOException {
        return data.shown(task, phase, overrides);
    }

    private static String flag(String name, String value) {
        return Setting.named(name).orElseThrow().override("--" + name, value);
    }

    @Test
    void sftIgnoresARejectedResponse() throws IOException {
        String row =
                "{'messages':[%1$s,{'role':'assistant','content':'Ho'},%1$s,{'role':'assistant','content':'No'}]%2$s}";
        String pair = row.formatted(USER, ",'rejected_response':'%s'".formatted("Hi ".repeat(200)));

        assertThat(shown(file("a.jsonl", pair), "sft", "task.max-tokens=100"))
                .contains("[[Ho<|im_end|>]]", "[[No<|im_end|>]]");
    }

    @Test
    void pairsInAnUnknownLayoutAreReportedAndCanBeMapped() throws IOException {
        String rejected =
                "],'rejected_score':3,'rejected_messages':[" + USER + ",{'role':'assistant','content':'Ho'}]}";
        String task = file("a.jsonl", CHAT.replace("]}", rejected));
        String chosenColumn = "task.columns.chosen=messages";
        String rejectedColumn = "task.columns.rejected=rejected_messages";

        assertThat(shown(task, "sft")).contains("hint: columns that are not read: rejected_messages (1 row");
        assertThat(shown(task, "dpo", chosenColumn, rejectedColumn))
                .containsSubsequence(RENDERED + "[[No<|im_end|>]]", "[[Ho<|im_end|>]]");
    }

    @Test
    void callsWrittenAsTextAreTrainedOrRefused() throws IOException {
        String call = "{'role':'assistant','content':null,'function_calls':'f(a=1)'}";
        String earlier = file("a.jsonl", CHAT.replace(USER, USER + "," + call + "," + USER));
        String last = file("b.jsonl", "{'messages':[" + USER + "," + call + "]}");
        for (String task : List.of(earlier, last)) {
            assertThatThrownBy(() -> shown(task, "sft"))
                    .hasMessageContaining("Cannot render function_calls of message 2");
        }
        String reading = CHATML.replace("{{ m.content }}", "{{ m.content }}{{ m.function_calls }}");
        String template = "models.policy.chat-template='%s'".formatted(reading);
        for (String task : List.of(earlier, last)) {
            assertThat(shown(task, "sft", template)).contains("[[f(a=1)<|im_end|>]]");
        }
    }

    @Test
    void aRenderedPromptIsUsedAsItIs() throws IOException {
        String task = file("a.jsonl", "{'prompt':'" + RENDERED + "<think>'}");
        assertThat(shown(task, GRPO))
                .endsWith("tokens): " + RENDERED + "<think>")
                .doesNotContain("hint");
        assertThat(shown(task, GRPO, "models.policy.prompts={type: chat, system: Brief}"))
                .contains("hint: already rendered prompts are used as they are, without the recipe's system message");
        assertThat(shown(file("b.jsonl", "{'prompt':'[INST] Hi [/INST]'}"), GRPO))
                .contains("hint: a prompt that starts with [INST] looks already rendered, but not by this model's");
    }

    @Test
    void promptsOfAnotherTemplateAreRefusedUnlessTheyAreRare() throws IOException {
        String foreign = "{'prompt':'[INST] Hi [/INST]'}";
        String usual = "{'prompt':'Hi'}\n";

        shown(file("a.jsonl", usual.repeat(18) + foreign), GRPO);
        assertThat(data.refusals()).singleElement().asString().contains("starts with [INST]", "line 19");
        assertThat(shown(file("b.jsonl", usual.repeat(19) + foreign), GRPO)).doesNotContain("hint");
    }

    @Test
    void aSystemMessageThatTheTemplateOmitsIsRefused() throws IOException {
        String template = CHATML.replace("m in messages", "m in messages if m.role != 'system'");
        Files.writeString(data.model().resolve("chat_template.jinja"), template);

        shown(file("a.jsonl", CHAT), "sft", "models.policy.prompts={type: chat, system: Brief}");

        assertThat(data.refusals()).singleElement().asString().contains("leaves out a system message");
    }

    @Test
    void aQueryThatLosesConversationsIsRefusedBeforeAnyRollout() throws IOException {
        String query = GRPO + ", {type: sft, task: {type: query, sql: 'SELECT prompt, %scompletion FROM rollouts'}}";
        String system = file("a.jsonl", "{'prompt':[{'role':'system','content':'Brief'}," + USER + "]}");

        shown(system, query.formatted(""));
        assertThat(data.refusals()).singleElement().asString().contains("phase sft selects prompt without chat");
        assertThat(shown(system, query.formatted("chat, "))).doesNotContain("hint");
        assertThat(shown(file("b.jsonl", "{'prompt':[" + USER + "]}"), query.formatted("")))
                .doesNotContain("hint");
    }

    @Test
    void listsOfAnswersAndCompletionsAreReported() throws IOException {
        String task = file("a.jsonl", "{'question':'Hi','answer':['Ho','Hey']}");
        assertThatThrownBy(() -> shown(task, "sft"))
                .hasMessageContainingAll("column 'answer' is a list", "task.columns.completion=answer.0");
        assertThat(shown(task, "sft", "task.columns={prompt: question, answer: answer}"))
                .contains("read as one text: column 'answer'");
        String replies = file("b.jsonl", "{'instruction':'Hi','output':['Ho','No']}");
        assertThatThrownBy(() -> shown(replies, "sft")).hasMessageContaining("task.columns.completion=output.0");
        assertThat(shown(replies, "sft", "task.columns={prompt: instruction, completion: output}"))
                .contains("hint: lists or objects that are read as one text: column 'output'");
    }

    @Test
    void whitespaceAfterEosCausesNoSecondOne() throws IOException {
        String task = file("a.jsonl", "{'prompt':'" + RENDERED + "','completion':'No<|im_end|>\\n'}");

        assertThat(shown(task, "sft")).endsWith("[[No<|im_end|>]]");
        assertThat(shown(file("b.jsonl", "{'text':'No<|im_end|>\\n'}"), "sft")).endsWith("o<|im_end|>]]");
        assertThat(shown(task, "sft", "task.preprocessing=trl")).endsWith("<|im_end|>\\n<|im_end|>]]");
    }

    @Test
    void documentsAndTrlsRulesKeepTheEosTokenOfABaseModel() throws IOException {
        data.endAt("<|endoftext|>");
        assertThat(shown(file("a.jsonl", "{'text':'No'}"), "sft")).contains("<|endoftext|>]]");
        assertThat(shown(file("b.jsonl", CHAT), "sft", "task.preprocessing=trl"))
                .contains("hint: no stop token is among the trained", "--eos-token '<|im_end|>'");
    }

    @Test
    void aBaseModelStopsAtTheEndOfItsTurnUnlessAnotherTokenIsSet() throws IOException {
        data.endAt("<|endoftext|>");
        String task = file("a.jsonl", CHAT);
        assertThat(shown(task, GRPO, flag("eos-token", "<|endoftext|>")))
                .contains("hint: the chat template ends turns with <|im_end|>");

        assertThat(shown(task, GRPO)).doesNotContain("hint");
        assertThat(shown(task, "sft")).doesNotContain("hint");
        Tokenizer saved = Tokenizer.of(data.opened().get(0).spec().files());
        assertThat(saved.decodeVerbatim(new int[] {saved.endOfSequence()})).isEqualTo("<|im_end|>");
        assertThat(saved.ends()).contains(saved.encode("<|endoftext|><|im_end|>"));
        assertThatThrownBy(() -> shown(task, "sft", flag("eos-token", "<EOS_TOKEN>")))
                .hasMessageContaining("Invalid eos-token: <EOS_TOKEN> (must be one token");
    }

    @Test
    void aTemplateThatEndsNoTurnIsRefused() throws IOException {
        Files.writeString(data.model().resolve("chat_template.jinja"), CHATML.replace("<|im_end|>", "."));
        shown(file("a.jsonl", CHAT), "sft");

        assertThat(data.refusals()).singleElement().asString().contains("no stop token", "end each assistant turn");
    }

    @Test
    void chunksOfTokensNeedAStopTokenOnlyInSomeRows() throws IOException {
        String[] keys = {"task.preprocessing=trl", "task.columns={input_ids: input_ids}"};
        String chunks = "{'input_ids':[50,60]}\n".repeat(9);
        shown(file("a.jsonl", chunks), "sft", keys);
        assertThat(data.refusals()).singleElement().asString().contains("end each row with the EOS token");

        int eos = Tokenizer.of(data.opened().get(0).spec().files()).endOfSequence();
        shown(file("b.jsonl", chunks + "{'input_ids':[50,%d]}".formatted(eos)), "sft", keys);
        assertThat(data.refusals()).isEmpty();
    }

    @Test
    void controlTokensAreCountedInAllRowsThatFollowTrl() throws IOException {
        String task = file("a.jsonl", CHAT, CHAT.replace("No", "No<|im_end|>"), CHAT.replace("Hi", RENDERED));
        assertThat(shown(task, "sft")).doesNotContain("hint");
        assertThat(shown(task, "sft", "task.preprocessing=trl"))
                .containsPattern(
                        "hint: control tokens inside message text, such as <\\|im_end\\|>.*; 2 rows, first .* line 2");
    }

    @Test
    void textBesideItsSourceColumnsIsNamedAndCanBeChosen() throws IOException {
        String task = file("a.jsonl", "{'instruction':'Add','output':'2','text':'Task: add','body':'Sum: 2'}");
        assertThat(shown(task, "sft")).contains("TRL trains on all of column 'text'", "--dataset-text-field text");
        assertThat(shown(task, "sft", flag("dataset-text-field", "text")))
                .doesNotContain("hint", "<|im_start|>")
                .endsWith("add<|im_end|>]]");
        assertThat(shown(task, "sft", flag("dataset-text-field", "body"))).endsWith(" 2<|im_end|>]]");
    }

    @Test
    void aClassColumnGetsTheKeyOfTheAnswer() throws IOException {
        String task = file("a.csv", "text,category", "Hi,greeting");
        String keys = "--set task.columns.prompt=text --set task.columns.answer=category";
        assertThat(shown(task, "sft")).contains("hint: columns that are not read: category (");
        SharedSpark.session()
                .sql("select 'Hi' as text, 'greeting' as category")
                .createOrReplaceGlobalTempView("classes");
        for (String source : List.of(task, "{type: table, name: global_temp.classes, held-out: 0}")) {
            assertThatThrownBy(() -> shown(source, GRPO, "rewards.r=exact-match"))
                    .hasMessageContaining(keys)
                    .hasMessageNotContaining("drop");
        }
        assertThat(shown(task, "sft", "task.columns.prompt=text", "task.columns.answer=category"))
                .doesNotContain("hint")
                .endsWith(RENDERED + "[[greeting<|im_end|>]]");
    }

    @Test
    void sftTrainsOnTheSolutionBesideAnAnswer() throws IOException {
        String task = file("a.jsonl", "{'problem':'Hi','solution':'So 2','answer':'2','has_cot':true}");
        assertThat(shown(task, "sft")).doesNotContain("hint").endsWith("[[So 2<|im_end|>]]");
        assertThat(shown(task, GRPO)).doesNotContain("hint");
    }

    @Test
    void namesOfToolsBesideATextPromptAreReported() throws IOException {
        assertThat(shown(file("a.jsonl", "{'query':'Hi','tools':['add','search']}"), GRPO))
                .contains("hint: columns that are not read: tools (");
    }

    @Test
    void classesAreTrainedAndGradedByTheirNames() throws IOException {
        Metadata classes = Metadata.fromJson("{\"waggle.classes\": [\"even\", \"odd\"]}");
        SharedSpark.session()
                .sql("select 'Hi' as question, 1 as answer")
                .withMetadata("answer", classes)
                .createOrReplaceGlobalTempView("indices");
        String task = "{type: table, name: global_temp.indices, held-out: 0}";
        assertThat(shown(task, "sft")).contains("[[odd").doesNotContain("hint");
        assertThat(shown(task, GRPO, "rewards.r=exact-match")).contains("odd");
        assertThat(shown(task, GRPO)).doesNotContain("odd");
        String judge = "rewards.r={type: judge, model: policy, question: Right, shows-answer: %s}";
        assertThat(shown(task, GRPO, judge.formatted(true))).contains("odd");
        assertThat(shown(task, GRPO, judge.formatted(false))).doesNotContain("odd");
    }

    @Test
    void theNamesOfClassesSayWhichCompletionIsGood() throws IOException {
        Map<String, Boolean> isFirstGood = new HashMap<>(Map.of(
                "'desirable', 'undesirable'", true,
                "'correct', 'wrong'", true,
                "'wrong', 'correct'", false,
                "'safe', 'unsafe'", true,
                "'right', 'wrong'", true,
                "'pos', 'neg'", true,
                "'False', 'True'", false,
                "'0', '1'", false,
                "'neg', 'pos'", false));
        isFirstGood.putAll(Map.of(
                "'reject', 'accept'", false,
                "'dispreferred', 'preferred'", false,
                "'invalid', 'valid'", false,
                "'downvote', 'upvote'", false,
                "'not_relevant', 'relevant'", false,
                "'grounded', 'ungrounded'", true,
                "'biased', 'unbiased'", false));
        for (Map.Entry<String, Boolean> names : isFirstGood.entrySet()) {
            assertThat(shown(rated(names.getKey()), "sft"))
                    .as(names.getKey())
                    .contains(names.getValue() ? "[[A" : "[[B")
                    .doesNotContain(names.getValue() ? "[[B" : "[[A");
        }
        assertThatThrownBy(() -> shown(rated("'keep', 'drop'"), "kto"))
                .hasMessageContaining(
                        "which class of column 'label' marks a good completion: its classes are keep, drop");
    }

    private static String rated(String names) {
        SharedSpark.session()
                .sql("from values ('Hi', 'A', 0), ('Ho', 'B', 1) t(prompt, completion, label)")
                .withMetadata(
                        "label",
                        Metadata.fromJson(
                                "{'waggle.classes': [%s]}".formatted(names).replace('\'', '"')))
                .createOrReplaceGlobalTempView("ratings");
        return "{type: table, name: global_temp.ratings, held-out: 0, columns: {prompt: prompt,"
                + " completion: completion, label: label}}";
    }

    @Test
    void aFinalAssistantTurnIsReportedOrContinued() throws IOException {
        String task = file("a.jsonl", CHAT.replace("messages", "prompt"));
        assertThat(shown(task, GRPO))
                .contains("hint: the final assistant message")
                .endsWith(RENDERED);
        assertThat(shown(
                        task,
                        GRPO,
                        "models.policy.prompts={type: chat, variables: {continue_final_message: \"true\"}}"))
                .doesNotContain("hint")
                .endsWith(RENDERED + "No");
    }

    @Test
    void whatTrlWouldNotAddToAPromptIsReported() throws IOException {
        assertThat(shown(file("a.jsonl", "{'prompt':'Hi','context':'Ice'}"), GRPO))
                .contains(
                        "note: the prompt includes the column context", "note: text in column 'prompt' becomes a user");
    }

    @Test
    void aPromptColumnThatIsNotReadAsItLooksIsReported() throws IOException {
        assertThat(shown(file("a.jsonl", "{'prompt':'" + RENDERED + "','messages':[" + USER + "]}"), GRPO))
                .contains("hint: columns that are not read: prompt (");
        String sql = "SELECT to_json(array(named_struct('role', 'user', 'content', 'Hi'))) prompt";
        assertThat(shown("{type: table, held-out: 0, sql: \"%s\"}".formatted(sql), GRPO))
                .contains("conversational")
                .doesNotContain("read as one text");
    }

    @Test
    void argumentsThatATableMayHaveMergedAreReported() throws IOException {
        String call = "'content':'','tool_calls':[{'function':{'name':'f','arguments':{'b':1,'a':2,'c':null}}}]";
        String task = file("a.jsonl", CHAT.replace("'content':'No'", call));
        assertThat(shown(task, "sft")).contains("{\"b\": 1, \"a\": 2, \"c\": null}");
        String filled =
                CHAT.replace("'content':'No'", call).replace("'role':'user'", "'role':'user','tool_calls':null");
        assertThat(shown(file("b.jsonl", filled), "sft"))
                .contains("{\"b\": 1, \"a\": 2}")
                .doesNotContain("null arguments");
        String apart = "{'prompt':[" + USER + "],'completion':[{'role':'assistant'," + call + "}]}";
        assertThat(shown(file("c.jsonl", apart), "sft")).contains("such as 'c', which may be meant or filled in");
        assertThat(shown(task, "sft", "task.preprocessing=trl"))
                .contains("hint: tool calls are trained with null arguments, such as 'c'");
        SharedSpark.session().read().json(folder.resolve("a.jsonl").toString()).createOrReplaceGlobalTempView("merged");
        assertThat(shown("{type: table, name: global_temp.merged, held-out: 0}", "sft"))
                .contains("hint: tool call arguments are a struct");
    }

    @Test
    void nullArgumentsThatTheToolDoesNotTakeAreNotTrained() throws IOException {
        String call =
                "'content':'','tool_calls':[{'function':{'name':'f','arguments':{'a':1,'b':null,'c':null,'d':null}}}]";
        String tools = "{'tools':[{'function':{'name':'f','parameters':{'properties':"
                + "{'a':{'type':'integer'},'b':{'type':'string','enum':null},'c':null,'d':{'type':['string','null']}}}}}],";
        String task =
                file("a.jsonl", tools + CHAT.replace("'content':'No'", call).substring(1));

        assertThat(shown(task, "sft")).contains("{\"a\": 1, \"d\": null}", "null arguments, such as 'd'");
        assertThat(shown(task, "sft", "task.preprocessing=trl")).contains("\"b\": null, \"c\": null");
        String unfilled = tools.replace(",'enum':null", "").replace("'c':null,", "");
        String other =
                file("b.jsonl", unfilled + CHAT.replace("'content':'No'", call).substring(1));
        assertThat(shown(other, "sft")).contains("{\"a\": 1, \"d\": null}");
    }

    @Test
    void anOversizedValueOfATableIsRefusedAndAVeryLongOneIsNotTokenized() {
        String task = "{type: table, too-long: refuse, sql: \"SELECT array(named_struct('role', 'user', 'content',"
                + " repeat('x', int(id) + %d))) prompt FROM range(1)\"}";
        assertThatThrownBy(() -> shown(task.formatted(20_000_001), GRPO))
                .hasMessageContaining("column 'prompt' is larger than the limit of 20 MB");
        assertThatThrownBy(() -> shown(task.formatted(2_000_000), GRPO))
                .hasMessageContaining("characters (must be at most the model's context length 512");
    }

    @Test
    void aNoBreakSpaceInARecipeIsNamed() throws IOException {
        String task = file("a.jsonl", CHAT);
        for (String phase : List.of("{type:\u00A0sft}", "{type: sft,\u00A0steps: 1}", "{type: sft, steps: 1\u00A0}")) {
            assertThatThrownBy(() -> shown(task, phase)).hasMessageContaining("line 1 has a no-break space (U+00A0)");
        }
    }
}
