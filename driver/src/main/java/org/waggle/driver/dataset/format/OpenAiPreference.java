package org.waggle.driver.dataset.format;

import org.waggle.executor.prompt.task.RowTask;

/** OpenAI's preference files: {@code input.messages}, {@code preferred_output} and {@code non_preferred_output}. */
record OpenAiPreference() implements DatasetFormat {
    private static final String PREFERRED = "preferred_output";

    @Override
    public String name() {
        return "OpenAI preference";
    }

    @Override
    public void assign(Roles roles) {
        if (roles.free(PREFERRED).isPresent() && roles.free("input.messages").isPresent()) {
            roles.columns().remove(RowTask.PROMPT);
            roles.assign(RowTask.MESSAGES, "input.messages");
            roles.assign(RowTask.TOOLS, "input.tools");
            roles.assign(RowTask.CHOSEN, PREFERRED);
            roles.assign(RowTask.REJECTED, "non_preferred_output");
        }
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.isIn(RowTask.CHOSEN, PREFERRED);
    }
}
