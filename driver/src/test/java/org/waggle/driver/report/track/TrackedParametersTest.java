package org.waggle.driver.report.track;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TrackedParametersTest {
    @Test
    void queriesAndListedRowsAreMaskedWhereverTheyAre() {
        String recipe = """
                task:
                  sql: SELECT * FROM VALUES ('Patient 1') AS rows(prompt)
                  held-out: {name: visits, sql: ''}
                models: {policy: {prompts: plain}, chat: {prompts: {system: Patient 5 writes.}}}
                phases:
                  - name: one
                    task: {prompts: [Patient 2, Patient 3]}
                    sampler: {labels: [Patient 4]}
                """;

        assertThat(TrackedParameters.of("recipe.yaml", recipe))
                .isEqualTo(Map.of(
                        "task.sql",
                        "***",
                        "task.held-out.name",
                        "visits",
                        "task.held-out.sql",
                        "",
                        "models.policy.prompts",
                        "plain",
                        "models.chat.prompts.system",
                        "***",
                        "phases.one.name",
                        "one",
                        "phases.one.task.prompts",
                        "***",
                        "phases.one.sampler.labels",
                        "***"));
    }
}
