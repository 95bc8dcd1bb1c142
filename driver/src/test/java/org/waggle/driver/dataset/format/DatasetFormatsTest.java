package org.waggle.driver.dataset.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.waggle.common.data.Problem;
import org.waggle.common.data.Seed;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.Settings;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.Schema;

/** Rows are JSON with single quotes; S(x), U(x) and A(x) are messages, and ~ is a line break. */
@Tag("slow")
class DatasetFormatsTest {
    private static JsonNode row(String text) throws IOException {
        return new ObjectMapper()
                .readTree(text.replaceAll("S\\((.*?)\\)", "{'role':'system','content':'$1'}")
                        .replaceAll("U\\((.*?)\\)", "{'role':'user','content':'$1'}")
                        .replaceAll("A\\((.*?)\\)", "{'role':'assistant','content':'$1'}")
                        .replace("~", "\\n")
                        .replace('\'', '"'));
    }

    private static Map<String, String> roles(JsonNode row) {
        return DatasetFormats.roles(new Schema().add(row), "data");
    }

    private static Problem problem(JsonNode row) throws BadRow {
        return new RowProblem(Settings.of(roles(row)), true, true).of(row);
    }

    @Test
    void aMaskOnPartOfAPromptDoesNotMatter() throws BadRow, IOException {
        JsonNode row = row("{'messages':[U(q),{'role':'assistant','content':[{'text':'a','weight':0}]},U(r)]}");

        assertThat(new RowProblem(Settings.of(roles(row)), true, false).of(row).prompt())
                .isEqualTo("r");
    }

    @Test
    void tokenIdsAreRefusedAsSuch() {
        assertThatThrownBy(() -> roles(row("{'input_ids':[5,6],'labels':[-100,6]}")))
                .hasMessageContaining("it has input_ids, labels, and token ids are not detected")
                .hasMessageContaining("'task.columns={input_ids: input_ids, labels: labels}'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'text':'t'} | language modeling | t | {}
        {'prompt':'q'} | prompt-only | q | {}
        {'prompt':[S(s),U(q)]} | prompt-only, conversational | [S(s),U(q)] | {}
        {'messages':[S(s),U(q),A(a),U(r),A(b),U(thanks)]} | language modeling (OpenAI messages), conversational | [S(s),U(q),A(a),U(r)] | {completion=b}
        {'messages':[{'role':'developer','content':[{'type':'text','text':'s'}]},U(q),A(a)]} | language modeling (OpenAI messages), conversational | [S(s),U(q)] | {completion=a}
        {'prompt':[{'role':'human','content':'q'}],'completion':{'role':'gpt','content':'a'}} | prompt-completion, conversational | [U(q)] | {completion=a}
        {'context_messages':[S(s),U(q)],'context':[U(q)]} | prompt-only, conversational | [S(s),U(q)] | {}
        {'conversations':[{'role':'user','value':'q'},{'role':'model','value':'a'}]} | language modeling, conversational | [U(q)] | {completion=a}
        {'input':'q','output':7} | prompt-completion | q | {completion=7}
        {'system_prompt':'s','question':'q','response':'a'} | prompt-completion | [S(s),U(q)] | {completion=a, system=s}
        {'prompt':[U(q),A(a),U(r)],'completion':[A(b)]} | prompt-completion, conversational | [U(q),A(a),U(r)] | {completion=b}
        {'prompt':'q','response':'a','messages':[S(s),U(q),A(a)]} | prompt-completion, conversational | [S(s),U(q)] | {completion=a}
        {'system':'s','question':'q','chosen':'a','rejected':'b'} | preference | [S(s),U(q)] | {chosen=a, rejected=b, system=s}
        {'prompt':'r','chosen':[S(s),U(q),A(a),U(r),A(b)],'rejected':[S(s),U(q),A(a),U(r),A(c)]} | preference, conversational | [S(s),U(q),A(a),U(r)] | {chosen=b, rejected=c}
        {'prompt':[U(q)],'chosen':[S(s),U(q),A(a)],'rejected':[S(s),U(q),A(b)]} | preference, conversational | [S(s),U(q)] | {chosen=a, rejected=b}
        {'prompt':'q','chosen':'a','rejected':'b','chosen_probability':0.7,'chosen_margin':2} | preference | q | {chosen=a, chosen_margin=2, chosen_probability=0.7, rejected=b}
        {'chosen':'It is blue','rejected':'It is red'} | preference, implicit prompt | It is | {chosen= blue, rejected= red, trained-part=continuation}
        {'prompt':'q','completion':'a','label':false} | unpaired preference | q | {completion=a, label=false}
        {'prompt':'q','completion':'a','label':'poetry'} | prompt-completion | q | {completion=a}
        {'prompt':'q','completions':['a','b'],'labels':[true,false]} | stepwise supervision | q | {completion=a~b, completion-steps=["a","b"], label=[true,false]}
        {'input':{'messages':[S(s),U(q)]},'preferred_output':[A(a)],'non_preferred_output':[A(b)]} | OpenAI preference, conversational | [S(s),U(q)] | {chosen=a, rejected=b}
        {'instruction':'q','input':'i','output':'a','text':'q i a'} | Alpaca | q~~i | {completion=a}
        {'instruction':'q','input':'i','output':'a','prompt':'q i a'} | Alpaca | q~~i | {completion=a}
        {'instruction':'c','question':'q'} | prompt-only | c~~q | {}
        {'instruction':'r','input':'','output':'b','history':[['q','a']]} | Alpaca | [U(q),A(a),U(r)] | {completion=b}
        {'instruction':'q','context':'c','response':'a','category':'qa'} | Dolly | c~~q | {completion=a}
        {'conversations':[{'from':'system','value':'s'},{'from':'human','value':'q'},{'from':'gpt','value':'a'}]} | ShareGPT, conversational | [S(s),U(q)] | {completion=a}
        {'conversations':[{'from':'human','value':'q'}],'chosen':{'from':'gpt','value':'a'},'rejected':{'from':'gpt','value':'b'}} | ShareGPT, conversational | [U(q)] | {chosen=a, rejected=b}
        {'chosen':'~~Human: q~~Assistant: a~~Human: r~~Assistant: that','rejected':'~~Human: q~~Assistant: a~~Human: r~~Assistant: this'} | hh-rlhf, implicit prompt | [U(q),A(a),U(r)] | {chosen=that, rejected=this}
        {'prompt':'~~Human: q~~Assistant:','chosen':' a','rejected':' b'} | hh-rlhf | [U(q)] | {chosen=a, rejected=b}
        {'prompt':'q','chosen':[U(q),A(a)],'rejected':[U(q),A(b)],'messages':[U(q),A(a)],'score_chosen':8} | UltraFeedback, conversational | [U(q)] | {chosen=a, completion=a, rejected=b}
        {'chosen':'a','rejected':[S(s),U(q),A(b)],'messages':[S(s),U(q),A(a)]} | preference, conversational | [S(s),U(q)] | {chosen=a, completion=a, rejected=b}
        {'prompt':'q','chosen':[U(q),A(a)],'rejected':[U(q),A(b)],'response':'a'} | preference, conversational | q | {chosen=a, completion=a, rejected=b}
        {'prompt':'q','chosen':'a','rejected':'b','response':'c'} | preference | q | {chosen=a, completion=c, rejected=b}
        {'messages':[S(s),U(q),A(x),U(r),A(a)],'rejected_response':'b'} | preference, conversational | [S(s),U(q),A(x),U(r)] | {chosen=a, completion=a, rejected=b}
        {'messages':[U(q),A(a)],'rejected_response':[A(b)]} | preference, conversational | [U(q)] | {chosen=a, completion=a, rejected=b}
        {'messages':[U(q),A(a)],'rejected_response':[U(q),A(b)]} | preference, conversational | [U(q)] | {chosen=a, completion=a, rejected=b}
        {'messages':[U(q),A(a),U(thanks)],'rejected_response':null} | preference, conversational | [U(q)] | {completion=a}
        {'query':'r','response':'a','rejected_response':'b','history':[['q','x']]} | preference | [U(q),A(x),U(r)] | {chosen=a, completion=a, rejected=b}
        {'prompt':'q','response':'a','rejected':false} | prompt-completion | q | {completion=a}
        {'context':[U(q)],'completions':[{'rank':1,'completion':[A(b)]},{'rank':0,'completion':[A(a)]}]} | UltraFeedback, conversational | [U(q)] | {chosen=a, rejected=b}
        {'problem':'q','solution':'So 7','answer':'7'} | prompt-completion | q | {completion=So 7}
        {'problem':'q','solution':['So 7'],'answer':'7'} | prompt-only | q | {}
        {'question':'q','text':'c','answer':'a'} | prompt-only | c~~q | {}
        {'question':'q','text':'Q: q A: a','answer':'a'} | prompt-only | q | {}
        {'prompt':'t','summary':'s'} | prompt-completion | t | {completion=s}
        {'text':'t','summary':'s'} | prompt-completion | t | {completion=s}
        {'question':'q','context':'c','answers':{'text':['a','b']}} | prompt-completion | c~~q | {completion=a}
        {'problem':'q','generated_solution':'a','expected_answer':'7'} | prompt-completion | q | {completion=a}
        {'instruction':'q','completions':[{'response':'m','overall_score':5},{'response':'b','overall_score':2},{'response':'a','overall_score':9}]} | UltraFeedback | q | {chosen=a, rejected=b}
        """)
    void eachFormatIsRecognisedAndConverted(String text, String format, String prompt, String extra) throws Exception {
        JsonNode row = row(text);
        Problem problem = problem(row);

        assertThat(DatasetFormats.name(new Schema().add(row), roles(row))).isEqualTo(format);
        assertThat(
                        problem.chat().isEmpty()
                                ? problem.prompt().replace('\n', '~')
                                : problem.chat().json())
                .isEqualTo(
                        prompt.startsWith("[")
                                ? row("{'messages':" + prompt + "}").toString()
                                : prompt);
        assertThat(problem.extra().toString().replace('\n', '~')).isEqualTo(extra);
        if (problem.extra().containsKey("chosen")) {
            assertFlips((ObjectNode) row, problem);
        }
    }

    private static void assertFlips(ObjectNode row, Problem original) throws BadRow {
        PairColumns pair = new PairColumns(roles(row));
        pair.binarize(row);
        pair.flip(row);
        Map<String, String> expected = new TreeMap<>(original.extra());
        expected.put("rejected", expected.put("chosen", expected.get("rejected")));
        expected.replace("completion", expected.get("rejected"), expected.get("chosen"));
        assertThat(roles(row)).isEqualTo(pair.roles());
        assertThat(problem(row).id()).isEqualTo(original.id());
        assertThat(problem(row).extra()).isEqualTo(expected);
    }

    @Test
    void aNestedPairIsFlippedWhereItIs() throws Exception {
        ObjectNode row = ((ObjectNode) row("{'Good':{'texts':['x','a']}}")).put("bad", "{\"text\":\"b\"}");
        new PairColumns(Map.of("chosen", "good.texts.1", "rejected", "bad.text")).flip(row);
        assertThat(row.get("Good")).isEqualTo(row("{'texts':['x','b']}"));
        assertThat(row.get("bad").textValue()).isEqualTo("{\"text\":\"a\"}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'question':'q','choices':['oak','tin','ash'],'answer':1}",
                "{'question':'q','options':['oak','tin','ash'],'answer':'tin'}",
                "{'question':'q','options':['A)oak','B)tin','C)ash'],'correct':'B'}",
                "{'question':'q','options':{'A':'oak','B':'tin','C':'ash'},'answer':'tin','answer_idx':'B'}",
                "{'question':'q','choices':{'text':['oak','tin','ash'],'label':['1','2','3']},'answerKey':'2'}",
                "{'question':{'stem':'q','choices':[{'text':'oak','label':'A'},{'text':'tin','label':'B'},{'text':'ash','label':'C'}]},'answerKey':'B'}",
                "{'question':'q','choices':['oak','tin','ash'],'answer':1,'solution':'A metal.'}",
                "{'ctx':'q','endings':['oak','tin','ash'],'label':'1'}",
                "{'Question':'q','A':'oak','B':'tin','C':'ash','D':null,'Answer':'b'}",
                "{'sentence':'q','option1':'oak','option2':'tin','option3':'ash','answer':'2'}",
                "{'goal':'q','sol1':'oak','sol2':'tin','sol3':'ash','label':1}",
                "{'question':'q','opa':'oak','opb':'tin','opc':'ash','cop':1}",
                "{'question':'q','choices':['oak','tin','ash'],'answer':[0,1,0]}"
            })
    void everyLayoutOfMultipleChoiceGivesTheSameProblem(String text) throws Exception {
        Problem problem = problem(row(text));

        assertThat(problem.prompt())
                .isEqualTo("q\n\nA. oak\nB. tin\nC. ash\n\nAnswer with the letter of the correct choice.");
        assertThat(problem.answer()).isEqualTo("B");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'question':'q%d','correct_answer':'tin','distractor1':'oak','distractor2':'ash'}",
                "{'question':'q%d','mc1_targets':{'choices':['tin','oak','ash'],'labels':[1,0,0]}}",
                "{'question':'q%d','mc1_targets':{'choices':['oak','tin','ash'],'labels':[0,1,0]}}"
            })
    void aCorrectAnswerThatIsAlwaysStoredInOnePlaceGetsEveryLetter(String text) throws Exception {
        Set<String> letters = new TreeSet<>();
        for (int i = 0; i < 20; i++) {
            Problem problem = problem(row(text.formatted(i)));
            assertThat(problem.prompt()).contains(problem.answer() + ". tin");
            letters.add(problem.answer());
        }
        assertThat(letters).containsExactly("A", "B", "C");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void theRangeOfAnAnswerColumnDecidesWhereItCountsFrom(int first) throws Exception {
        String text = "{'question':'q','answerA':'oak','answerB':'tin','answerC':'ash','label':'%d'}";
        Schema schema = new Schema().add(row(text.formatted(first)));
        schema.addAll(new Schema().add(row(text.formatted(first + 2))));
        RowProblem reader = new RowProblem(Settings.of(DatasetFormats.roles(schema, "data")), true, true);

        assertThat(reader.of(row(text.formatted(first + 1))).answer()).isEqualTo("B");
    }

    @Test
    void aNumberAmongAnswersThatAreTextsIsATextToo() throws Exception {
        String text = "{'question':'q','option1':'3','option2':'1','option3':'none','answer':'%s'}";
        Schema schema = new Schema().add(row(text.formatted("none"))).add(row(text.formatted("1")));
        RowProblem reader = new RowProblem(Settings.of(DatasetFormats.roles(schema, "data")), true, true);

        assertThat(reader.of(row(text.formatted("1"))).answer()).isEqualTo("B");
    }

    @Test
    void anAnswerThatSuggestsCountingFromOneCannotBeDropped() {
        assertThatThrownBy(() -> problem(row("{'question':'q','choices':['oak','tin'],'label':2}")))
                .isInstanceOf(RunException.class)
                .hasMessageContaining("add answer_from_1: label to task.columns");
    }

    @ParameterizedTest
    @ValueSource(strings = {"reward_model", "reward_spec"})
    void aNestedGroundTruthPrecedesTheWorkedAnswer(String column) throws Exception {
        String text = "{'prompt':[U(q)],'answer':'3 + 4 = 7','%s':{'ground_truth':'7'}}".formatted(column);
        assertThat(problem(row(text)).answer()).isEqualTo("7");
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {"false,false", "true,true", "'False',false", "null,"})
    void aThinkingColumnSetsTheTemplateVariable(String cell, String variable) throws Exception {
        Problem problem = problem(row("{'prompt':[U(q)],'enable_thinking':%s}".formatted(cell)));
        assertThat(row(problem.chat().json()).path("enable_thinking").toString())
                .isEqualTo(variable == null ? "" : variable);
    }

    @ParameterizedTest
    @ValueSource(strings = {"'s'", "S(s)", "[S(s)]", "[U(s)]", "[{'type':'text','text':'s'}]"})
    void aSystemColumnGivesItsText(String cell) throws Exception {
        Problem problem = problem(row("{'system':%s,'prompt':[U(q)]}".formatted(cell)));
        assertThat(row(problem.chat().json())).isEqualTo(row("{'messages':[S(s),U(q)]}"));
    }

    @Test
    void aStoredRequestIsThePrompt() throws Exception {
        Problem problem = problem(row("{'expected_answer':'7','responses_create_params':{'input':[U(q)],"
                + "'instructions':'s','tools':[{'name':'f'}],'metadata':{'chat_template_kwargs':{'x':1}}}}"));
        assertThat(row(problem.chat().json())).isEqualTo(row("{'messages':[S(s),U(q)],'tools':[{'name':'f'}],'x':1}"));
        assertThat(problem.answer()).isEqualTo("7");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTurnMarkedAsMaskedHasNoWeight(boolean masked) throws Exception {
        String turn = "{'role':'assistant','content':'a','masked':%s}".formatted(masked);
        Problem problem = problem(row("{'messages':[U(q),%s,U(r),A(b)]}".formatted(turn)));
        assertThat(problem.chat().json().contains("\"weight\":0")).isEqualTo(masked);
    }

    @Test
    void operandsAreNoChoices() throws Exception {
        assertThat(roles(row("{'question':'1+2+3=','a':1,'b':2,'c':3,'answer':6}")))
                .containsOnlyKeys("prompt", "answer");
    }

    @Test
    void weightsToolCallsAndSeveralTurnsOfACompletionAreKept() throws Exception {
        String turns = "{'role':'assistant','tool_calls':[{'name':'f'}]},{'role':'tool','content':'1'},A(a)";
        Problem pair = problem(row("{'chosen':[U(q)," + turns + "],'rejected':[U(q),A(b)],'tools':[{'name':'f'}]}"));

        assertThat(pair.extra())
                .containsEntry("whole-chosen", row("[" + turns + "]").toString());
        assertThat(pair.chat().json()).contains("\"tools\"");
        assertThat(problem(row("{'messages':[U(q),{'role':'assistant','content':'a','weight':0}]}"))
                        .extra()
                        .get("whole-reply"))
                .contains("\"weight\":0");
    }

    @ParameterizedTest
    @ValueSource(strings = {"loss", "loss_mask", "step_loss_mask", "loss_weight", "train", "training", "trainable"})
    void aLossFlagThatIsOffMasksItsTurn(String flag) throws Exception {
        Set<String> off = Set.of("false", "0", "0.0");
        for (String value : List.of("false", "0", "0.0", "true", "1", "0.5", "null")) {
            String turn = "{'from':'gpt','value':'a','%s':%s}".formatted(flag, value);
            Problem problem = problem(row("{'messages':[U(q),%1$s,U(r),%1$s]}".formatted(turn)));

            assertThat(List.of(problem.chat().json(), problem.extra().toString()))
                    .as(value)
                    .allMatch(text -> text.contains("\"weight\":0") == off.contains(value));
        }
    }

    @Test
    void conversationsInsideJsonTextAreRefusedWithTheColumnsThatReadThem() throws Exception {
        ObjectNode row = JsonNodeFactory.instance
                .objectNode()
                .put(
                        "chosen",
                        row("{'messages':[U(q),A(a)],'tools':[{'name':'f'}]}").toString())
                .put("rejected", row("{'messages':[U(q),A(b)]}").toString());
        assertThat(catchThrowableOfType(BadRow.class, () -> problem(row)).reason())
                .endsWith("{chosen: chosen.messages, rejected: rejected.messages, tools: chosen.tools})");

        Map<String, String> advised =
                Map.of("chosen", "chosen.messages", "rejected", "rejected.messages", "tools", "chosen.tools");
        Problem problem = new RowProblem(Settings.of(advised), true, true).of(row);
        assertThat(row(problem.chat().json())).isEqualTo(row("{'messages':[U(q)],'tools':[{'name':'f'}]}"));
        assertThat(problem.extra()).containsEntry("chosen", "a").containsEntry("rejected", "b");
    }

    @Test
    void withoutATemplateTheSystemMessagePrecedesThePrompt() throws Exception {
        JsonNode row = row("{'system':'s','prompt':'q'}");
        Problem problem = new RowProblem(Settings.of(roles(row)), false, false).of(row);

        assertThat(problem.prompt()).isEqualTo("s\n\nq");
        assertThat(problem.chat().isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'question':'q','choices':['a','b'],'answer':3} | column 'answer' is '3' (must be the letter, the text or the index from 0
        {'conversations':[{'from':'narrator','value':'q'}]} | column 'conversations' has a message from 'narrator'
        {'messages':[{'role':'user','content':[{'type':'image_url'}]}]} | column 'messages' has a message with a part of type image_url
        {'messages':[U(q),{'from':'gpt','value':'ab','train_detail':[{'begin_offset':0,'end_offset':0,'train':false}]}]} | column 'messages' masks part of a turn in 'train_detail'
        {'messages':[U(q),{'role':'assistant','content':[{'text':'a','weight':0},{'text':'b'}]}]} | column 'messages' masks part of a turn in 'content'
        {'chosen':'Human: q~~Assistant: a','rejected':'Human: q~~Assistant: '} | the pair is tied, or one completion is empty
        {'prompt':[U(q)],'chosen':[A(a)],'rejected':[U(b)]} | column 'rejected' has only a user message
        {'prompt':[U(x)],'chosen':[U(q),A(a)],'rejected':[U(q),A(b)]} | the completions start with a different conversation
        """)
    void unusableRowsNameTheCause(String text, String reason) {
        assertThat(catchThrowableOfType(BadRow.class, () -> problem(row(text))).reason())
                .startsWith(reason);
    }

    @Test
    void transcriptsRoundTrip() {
        List<String> texts = List.of("a", "two\n\nparagraphs", "Human: inline", "x\nAssistant: y", "日本", "");
        for (int trial = 0; trial < 300; trial++) {
            Seed seed = new Seed(trial);
            List<JsonNode> turns = new ArrayList<>();
            StringBuilder transcript = new StringBuilder();
            for (int i = 0; i < 2 + 2 * seed.below(4); i++) {
                String text = pick(texts, seed.at(i));
                turns.add(RowMessages.message(i % 2 == 0 ? "user" : "assistant", text));
                transcript
                        .append(i % 2 == 0 ? "\n\nHuman: " : "\n\nAssistant: ")
                        .append(text);
            }
            assertThat(HhRlhf.turns(transcript.toString())).isEqualTo(turns);
        }
    }

    @Test
    void anyRowBecomesAProblemOrIsRefusedWithAReason() throws Exception {
        List<String> names = List.of(
                ("prompt question messages chosen rejected chosen rejected completion completions labels label input"
                                + " context history system tools choices answer option1 option2 chat chat_template_kwargs enable_thinking"
                                + " rejected_response")
                        .split(" "));
        List<JsonNode> values =
                row("[null,'',' ','x','x y',1,true,[],{},[null],['a','b'],[[1,2]],[{}],U(q),A(a),[U(q)],[A(a)],[S(s),A(a)],"
                                + "[U(q),A(a)],[U(q),A(b),U(r)],[{'role':'user'}],[{'from':'gpt'}],[{'role':'user','value':'q'}],"
                                + "[{'role':'human','content':'q'},{'role':'gpt','loss':0}],{'messages':[U(q),A(a)]},[{'response':'a'}],'Human: q~~Assistant: a']")
                        .valueStream()
                        .toList();
        int problems = 0;
        for (int trial = 0; trial < 6000; trial++) {
            Seed seed = new Seed(trial);
            ObjectNode row = JsonNodeFactory.instance.objectNode();
            IntStream.range(0, 5)
                    .forEach(i -> row.set(
                            pick(names, seed.at(i)),
                            pick(values, seed.at("value").at(i))));
            JsonNode before = row.deepCopy();
            try {
                assertThat(problem(row).id()).hasSize(16);
                problems++;
            } catch (BadRow e) {
                assertThat(e.reason()).isNotBlank();
            } catch (RunException e) {
                assertThat(e).hasMessageMatching("Cannot infer which column.*|Invalid column .* answer_from_1.*");
            }
            assertThat(row).isEqualTo(before);
        }
        assertThat(problems).isGreaterThan(150);
    }

    private static <T> T pick(List<T> items, Seed seed) {
        return items.get((int) seed.below(items.size()));
    }
}
