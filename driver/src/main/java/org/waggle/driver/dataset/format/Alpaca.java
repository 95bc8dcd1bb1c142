package org.waggle.driver.dataset.format;

import org.waggle.executor.task.RowTask;

/** Alpaca: an {@code instruction}, an optional {@code input} that follows it in the prompt, and an {@code output}. */
record Alpaca() implements DatasetFormat {
    @Override
    public String name() {
        return "Alpaca";
    }

    @Override
    public void assign(Roles roles) {
        if (roles.has(RowTask.PROMPT)) {
            roles.assign(RowTask.INPUT, "input");
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.PROMPT, "instruction")
                && (roles.has(RowTask.INPUT) || roles.isIn(RowTask.COMPLETION, "output"));
    }
}
