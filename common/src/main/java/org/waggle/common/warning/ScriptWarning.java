package org.waggle.common.warning;

/** Warnings about the arguments and objects that a Python program passes. */
public enum ScriptWarning implements WarningKind {
    ;

    private final String explanation;

    ScriptWarning(String explanation) {
        this.explanation = explanation;
    }

    @Override
    public String explanation() {
        return explanation;
    }
}
