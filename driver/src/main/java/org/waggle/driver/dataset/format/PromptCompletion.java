package org.waggle.driver.dataset.format;

import org.waggle.executor.prompt.task.RowTask;

/** TRL's prompt-completion type. SFT trains on the completion only, not on assistant turns in the prompt. */
record PromptCompletion() implements DatasetFormat {
    @Override
    public String name() {
        return "prompt-completion";
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.has(RowTask.COMPLETION);
    }
}
