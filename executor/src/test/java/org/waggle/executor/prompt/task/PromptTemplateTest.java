package org.waggle.executor.prompt.task;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PromptTemplateTest {
    @Test
    void aValueFillsNoOtherPlace() {
        Map<String, Object> values = Map.of("a", "{b}", "b", "{a}$1\\");
        assertThat(new PromptTemplate("{a} {b} {{a}} {c} {").filled(values)).isEqualTo("{b} {a}$1\\ {{b}} {c} {");
    }
}
