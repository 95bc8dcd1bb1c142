package org.waggle.driver.dataset.format;

/** TRL's prompt-only type, usually with a reference answer for the rewards. Every other format extends it. */
record PromptOnly() implements DatasetFormat {
    @Override
    public String name() {
        return "prompt-only";
    }

    @Override
    public boolean matches(Roles roles) {
        return roles.hasPrompt();
    }
}
