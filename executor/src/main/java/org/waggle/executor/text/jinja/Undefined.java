package org.waggle.executor.text.jinja;

/**
 * The value of an undefined variable. It prints as the empty string and is falsy, but accessing its attributes fails.
 *
 * @param reason the error message of such a failure
 */
record Undefined(String reason) {
    TemplateFailure failure() {
        return TemplateFailure.of("%s", reason);
    }
}
