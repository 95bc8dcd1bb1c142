package org.waggle.driver.dataset.format;

import java.util.stream.Stream;
import org.waggle.executor.prompt.task.RowTask;

/** TRL's language modeling type: plain {@code text}, or whole conversations. */
record LanguageModeling() implements DatasetFormat {
    @Override
    public String name() {
        return "language modeling";
    }

    @Override
    public boolean matches(Roles roles) {
        return RowTask.isPlainText(roles.columns())
                || (roles.has(RowTask.MESSAGES)
                        && Stream.of("prompt", "context", "context_messages", CommonColumns.REQUEST + "input")
                                .noneMatch(column -> roles.isIn(RowTask.MESSAGES, column)));
    }
}
