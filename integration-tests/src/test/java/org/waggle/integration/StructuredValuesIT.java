package org.waggle.integration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.waggle.integration.DataPreview.GRPO;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A list or object is not taken for its JSON text unasked. */
@ExtendWith(SharedSpark.class)
@Tag("slow")
class StructuredValuesIT {
    @TempDir
    private Path folder;

    private DataPreview data;

    @BeforeEach
    void writeModel() throws IOException {
        data = new DataPreview(folder);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        exact-match | {'value':'3','unit':'kg'} | answer.value | answer.unit
        math | {'number':'3','spans':[]} | answer.number | answer.spans
        numeric | [{'short':{'text':['3']},'id':1}] | answer.0.short.text | answer.0.id
        {type: inverted, reward: math} | '{\\'value\\':3,\\'unit\\':\\'kg\\'}' | answer.value | answer.unit
        """)
    void aVerifierOfTextNeedsTheFieldOfAnObject(String reward, String answer, String first, String second)
            throws IOException {
        String task = data.file("a.jsonl", "{'question':'How much?','answer':%s}".formatted(answer));
        String rewards = "rewards.r=" + reward;

        assertThatThrownBy(() -> data.shown(task, GRPO, rewards))
                .hasMessageContainingAll("among %s, %s,".formatted(first, second), "task.columns.answer=" + first);
        assertThat(data.shown(task, GRPO, rewards, "task.columns={prompt: question, answer: %s}".formatted(first)))
                .containsPattern("ground truth: (\\[\")?3");
    }

    @Test
    void anObjectStaysJsonForSftForOtherRewardsAndIfItsRoleIsStated() throws IOException {
        String task = data.file("a.jsonl", "{'question':'Where?','answer':{'city':'Oslo'}}");
        String json = "{\"city\":\"Oslo\"}";

        assertThat(data.shown(task, "sft", "rewards.r=exact-match")).contains(json);
        assertThat(data.refusals()).isEmpty();
        assertThat(data.shown(task, GRPO)).contains(json);
        assertThat(data.shown(task, GRPO, "rewards.r=exact-match", "task.columns={prompt: question, answer: answer}"))
                .contains(json);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        math | ['2','3']
        math | ['x=1/2','x=3']
        exact-match | ['A','C']
        """)
    void differentValuesMayBeAlternativesOrThePartsOfOneAnswer(String reward, String answer) throws IOException {
        String task = data.file("a.jsonl", "{'question':'Find all.','answer':%s}".formatted(answer));

        assertThatThrownBy(() -> data.shown(task, GRPO, "rewards.r=" + reward))
                .hasMessageContainingAll("lists different values", "task.columns.answer=answer");
        assertThat(data.shown(task, GRPO, "rewards.r=math", "task.columns={prompt: question, answer: answer}"))
                .contains("1 to train on");
    }

    @Test
    void oneItemOfAListIsNotPaidAsItsLabel() throws IOException {
        String task = data.file("a.jsonl", "{'text':'I paid twice.','tags':['billing','refund']}");
        String input = "task.input-col=text";
        String label = "task.label-col=tags";

        assertThatThrownBy(() -> data.shown(task, GRPO, "rewards.r=exact-match", input, label))
                .hasMessageContainingAll("the label 'tags' is a list", "use the reward json");
        assertThat(data.shown(task, GRPO, "rewards.r=json", input, label)).contains("1 to train on");
        assertThat(data.shown(task, GRPO, "rewards.r={type: exact-match, any-listed: false}", input, label))
                .contains("1 to train on");
    }

    @Test
    void anAnswerThatIsMarkedAsWrongIsNoGroundTruth() throws IOException {
        String row = "{'question':'7+5?','answer':'13',%s'label':false}";
        String wrong = data.file("a.jsonl", row.formatted(""));
        String judged = data.file("b.jsonl", row.replace("13", "12").formatted("'completion':'13',"));

        assertThatThrownBy(() -> data.shown(wrong, GRPO, "rewards.r=math"))
                .hasMessageContaining("column 'label' may mark this row's answer as wrong");
        assertThat(data.shown(judged, GRPO, "rewards.r=math")).contains("ground truth: 12");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'target':['3']}", "['3','three']", "['0.5','1/2']", "[1,3]", "'{1, 3}'", "'{}'"})
    void listsAndSetsAreGroundTruths(String answer) throws IOException {
        String task = data.file("a.jsonl", "{'question':'Which?','answer':%s}".formatted(answer));

        assertThat(data.shown(task, GRPO, "rewards.r=math")).contains("1 to train on");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'prompt':'TEXT','completion':'Ho'}",
                "{'prompt':'Hi','completion':'TEXT'}",
                "{'prompt':'Hi','answer':LIST}",
                "{'instruction':'Go on.','input':LIST,'output':'Ho'}"
            })
    void messagesUnderUnknownKeysAreNotTrainedOnAsJson(String row) throws IOException {
        String turns = "[{'speaker':'user','says':'Hi'},{'speaker':'assistant','says':'Ho'}]";
        String task = data.file("a.jsonl", row.replace("LIST", turns).replace("TEXT", turns.replace("'", "\\'")));

        assertThatThrownBy(() -> data.shown(task, "sft"))
                .hasMessageContaining("is a list of messages with the keys speaker, says");
    }

    @Test
    void aListOfCompletionsOrAnswersNeedsAChoice() throws IOException {
        for (String column : new String[] {"completion", "answer"}) {
            String task = data.file("a.jsonl", "{'prompt':'Hi','%s':['A','B']}".formatted(column));

            assertThatThrownBy(() -> data.shown(task, "sft"))
                    .hasMessageContainingAll("is a list, which may hold", "task.columns.completion=" + column + ".0");
        }
    }
}
