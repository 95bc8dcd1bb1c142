package org.waggle.driver.dataset.format;

import org.waggle.executor.prompt.task.RowTask;

/**
 * MBPP: a task, its solution in {@code code}, and assertions. The prompt shows the first, since only they name the
 * function.
 */
record Mbpp() implements DatasetFormat {
    private static final String TESTS = "test_list";
    private static final String FIRST = ".0";

    @Override
    public String name() {
        return "MBPP";
    }

    @Override
    public void assign(Roles roles) {
        // The sanitized subset calls the task prompt. In other data, a column of that name is a finished prompt.
        boolean isBareTask = roles.isIn(RowTask.PROMPT, RowTask.TEXT)
                || (roles.has(RowTask.PROMPT)
                        && roles.free(RowTask.TEXT).isEmpty()
                        && roles.free("source_file").isPresent());
        roles.free(TESTS).filter(tests -> isBareTask).ifPresent(tests -> {
            roles.columns().put(RowTask.INPUT, tests + FIRST);
            roles.assign(RowTask.COMPLETION, "code");
        });
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.INPUT, TESTS + FIRST);
    }
}
