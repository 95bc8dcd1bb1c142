package org.waggle.driver.dataset.format;

import org.waggle.executor.prompt.task.RowTask;

/** Dolly, and reading comprehension in general: an optional {@code context} precedes the instruction in the prompt. */
record Dolly() implements DatasetFormat {
    @Override
    public String name() {
        return "Dolly";
    }

    @Override
    public void assign(Roles roles) {
        if (roles.has(RowTask.PROMPT)) {
            roles.assign(
                    RowTask.CONTEXT,
                    "context",
                    "contexts",
                    "passage",
                    "passages",
                    "article",
                    "paragraph",
                    "document",
                    "documents",
                    "story",
                    "premise",
                    "history");
        }
        boolean isQuestion = roles.isIn(RowTask.PROMPT, "question");
        if (isQuestion) {
            roles.assign(roles.has(RowTask.CONTEXT) ? RowTask.INPUT : RowTask.CONTEXT, "instruction");
        }
        // Without another reply, the body may be the answer to the question.
        if (isQuestion && roles.hasReply()) {
            roles.assign(RowTask.CONTEXT, "body");
        }
        // Beside an instruction or a query alone, a text may be the reply.
        boolean isAnswered =
                roles.hasReply() && (roles.isIn(RowTask.PROMPT, "instruction") || roles.isIn(RowTask.PROMPT, "query"));
        if ((isQuestion || isAnswered) && roles.schema().hasPassages()) {
            roles.assign(RowTask.CONTEXT, RowTask.TEXT);
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.PROMPT, "instruction") && roles.has(RowTask.CONTEXT);
    }
}
