package org.waggle.driver.dataset.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.waggle.common.recipe.AutoMap;
import org.waggle.common.recipe.resolve.NamedColumns;
import org.waggle.driver.dataset.schema.Schema;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/** The columns of a model's earlier training keep their roles, where new data has them. */
class TrainedColumnsTest {
    private static final String TEMPLATE = "Extract: {text}";
    private static final Map<String, String> EXTRACTION = Map.of("prompt", TEMPLATE, "answer", "label");
    private static final Map<String, String> USUAL = Map.of("prompt", "question", "answer", "answer");
    private static final String CHAT = "[{'role': 'user', 'content': 'a'}, {'role': 'assistant', 'content': 'b'}]";

    private static Map<String, String> roles(Map<String, String> trained, String row) {
        Schema schema = new Schema().add(UntrustedJson.tree(row.replace('\'', '"'), "row"));
        return new ColumnDetection(schema, names -> {})
                .roles("rows", new ReadingModel(() -> false, trained, NamedColumns.NONE));
    }

    @Test
    void theSameTableIsReadAsBeforeAndItsCustomRolesCountAsChosen() {
        assertThat(roles(EXTRACTION, "{'text': 'a', 'label': 'b', 'response': 'c', 'input': 'd'}"))
                .isEqualTo(EXTRACTION)
                .isInstanceOfSatisfying(
                        AutoMap.class, roles -> assertThat(EXTRACTION.keySet()).allMatch(roles::isChosen));
    }

    @Test
    void columnsThatCannotBeDetectedNeedNotBeStatedAgain() {
        Map<String, String> trained = Map.of("prompt", "{title}: {mail.body}", "completion", "reply");

        assertThat(roles(trained, "{'Title': 'a', 'mail': {'body': 'b'}, 'reply': 'c'}"))
                .isEqualTo(trained);
        assertThatThrownBy(() -> roles(trained, "{'title': 'a', 'reply': 'c'}"))
                .hasMessageContaining("Cannot infer which column");
    }

    @Test
    void theTemplateAlsoServesOtherKindsOfTraining() {
        assertThat(roles(EXTRACTION, "{'text': 'a'}")).isEqualTo(Map.of("prompt", TEMPLATE));
        assertThat(roles(EXTRACTION, "{'text': 'a', 'response': 'b'}"))
                .isEqualTo(Map.of("prompt", TEMPLATE, "completion", "response"));
        assertThat(roles(EXTRACTION, "{'text': 'a', 'chosen': 'b', 'rejected': 'c'}"))
                .isEqualTo(Map.of("prompt", TEMPLATE, "chosen", "chosen", "rejected", "rejected"));
        assertThat(roles(EXTRACTION, "{'text': 'a', 'label': 'b', 'completion': 'c'}"))
                .isEqualTo(Map.of("prompt", TEMPLATE, "answer", "label", "completion", "completion"));
    }

    @Test
    void anImitatedAnswerIsStillTheGroundTruth() {
        assertThat(roles(Map.of("prompt", "Q: {question}", "completion", "answer"), "{'question': 'a', 'answer': 'b'}"))
                .isEqualTo(Map.of("prompt", "Q: {question}", "completion", "answer", "answer", "answer"));
    }

    @Test
    void otherDataIsDetectedAsForAnyModel() {
        assertDetected(EXTRACTION, "{'prompt': 'a', 'completion': 'b'}");
        assertDetected(EXTRACTION, "{'question': 'a', 'text': 'b', 'answer': 'c'}");
        assertDetected(USUAL, "{'question': 'a', 'choices': ['b', 'c'], 'answer': 'A'}");
        assertDetected(USUAL, "{'question': 'a', 'answer': 'b', 'messages': %s}".formatted(CHAT));
        assertDetected(USUAL, "{'question': %s, 'answer': 'b'}".formatted(CHAT));
        assertDetected(Map.of("prompt", "text"), "{'text': 'a', 'question': 'b', 'answer': 'c'}");
        assertDetected(Map.of("chosen", "chosen", "rejected", "rejected"), "{'prompt': 'a', 'chosen': 'b'}");
    }

    @Test
    void documentsKeepTheirColumn() {
        Map<String, String> documents = Map.of("prompt", "body", "text", "body");

        assertThat(roles(documents, "{'body': 'a', 'id': 1}")).isEqualTo(documents);
    }

    private static void assertDetected(Map<String, String> trained, String row) {
        assertThat(roles(trained, row)).isEqualTo(roles(Map.of(), row)).isNotInstanceOf(AutoMap.class);
    }
}
