package org.waggle.driver.dataset.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.waggle.common.storage.CellJson;

class ColumnTemplateTest {
    private static final JsonNode ROW = CellJson.parsed(
            new TextNode("{'n': 5, 'info': {'unit': 'kg', 'sizes': [1, 'a']}, 'none': null, 'a{n}': 'own'}"));

    @Test
    void placeholdersAreColumnPathsAndOtherBracesAreText() throws BadRow {
        assertThat(ColumnPath.value(ROW, "{N} {info.unit} of {info.sizes}, as {\"x\": 1} in \\boxed{} or {{n}}")
                        .asText())
                .isEqualTo("5 kg of [1, \"a\"], as {\"x\": 1} in \\boxed{} or {n}");
    }

    @Test
    void aColumnWithBracesInItsNameIsNoTemplate() throws BadRow {
        assertThat(ColumnPath.value(ROW, "a{n}").asText()).isEqualTo("own");
    }

    @Test
    void aMissingOrNullValueIsNamed() {
        assertThatThrownBy(() -> ColumnPath.value(ROW, "\\frac{x}{n}"))
                .hasMessageContaining("it has no column 'x'")
                .hasMessageEndingWith("for literal braces, write {{x}}");
        assertThatThrownBy(() -> ColumnPath.value(ROW, "{none}")).hasMessage("column 'none' is null");
    }

    @Test
    void anyTextWithDoubledBracesAndAnyValueComeOutUnchanged() throws BadRow {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 2000; i++) {
            String before = text(random);
            String value = text(random);
            String after = text(random);
            JsonNode row = JsonNodeFactory.instance.objectNode().put("v", value);

            assertThat(ColumnPath.value(row, doubled(before) + "{v}" + doubled(after))
                            .asText())
                    .isEqualTo(before + value + after);
        }
    }

    private static String text(SplittableRandom random) {
        String letters = "{}v$\\:\" .";
        return random.ints(random.nextInt(8), 0, letters.length())
                .mapToObj(index -> letters.substring(index, index + 1))
                .collect(Collectors.joining());
    }

    private static String doubled(String text) {
        return text.replace("{", "{{").replace("}", "}}");
    }
}
