package org.waggle.driver.dataset.format;

import org.waggle.executor.prompt.task.RowTask;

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
        if (roles.has(RowTask.INPUT)
                && roles.isIn(RowTask.COMPLETION, "output")
                && roles.isIn(RowTask.PROMPT, "prompt")) {
            // Many copies add the three columns in Alpaca's template as a fourth, often with the output in it.
            roles.free("instruction").ifPresent(column -> roles.columns().put(RowTask.PROMPT, column));
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.PROMPT, "instruction")
                && (roles.has(RowTask.INPUT) || roles.isIn(RowTask.COMPLETION, "output"));
    }
}
