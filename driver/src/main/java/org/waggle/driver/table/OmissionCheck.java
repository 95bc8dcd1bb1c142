package org.waggle.driver.table;

import java.io.Serializable;
import java.util.List;
import org.waggle.common.data.Problem;
import org.waggle.common.warning.WarningKind;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.Prompts;

/** Refuses the rows that would stop a run because the chat template omits a part of them. */
record OmissionCheck(boolean isAllowed) implements Serializable {
    private static final WarningKind KIND = WarningKind.TEMPLATE_OMITS_PART;

    /** Creates the check on the driver, since executors do not have the user's environment. */
    OmissionCheck() {
        this(KIND.isAllowedInInference());
    }

    /** Checks a valid problem. Only one with parts that a template may omit is rendered for that. */
    void require(Prompts prompts, Problem problem, boolean isCompleted) throws BadRow {
        if (isAllowed) {
            return;
        }
        PromptInspection inspection = new PromptInspection(prompts);
        if (inspection.bypassesSystemMessage(problem)) {
            throw new BadRow(
                    "the text is an already rendered chat, which would replace the model's system message; %s",
                    KIND.howToAllow());
        }
        List<String> parts = inspection.omitted(problem, isCompleted);
        if (!parts.isEmpty()) {
            throw new BadRow("%s%s; %s", PromptInspection.OMITS, parts.get(0), KIND.howToAllow());
        }
    }
}
