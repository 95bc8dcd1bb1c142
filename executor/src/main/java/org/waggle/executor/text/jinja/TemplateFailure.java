package org.waggle.executor.text.jinja;

/** An error in a template or its input, which {@link Template} reports with the line number. */
final class TemplateFailure extends RuntimeException {
    private final String what;

    private TemplateFailure(String what) {
        super(what);
        this.what = what;
    }

    String what() {
        return what;
    }

    static TemplateFailure of(String format, Object... arguments) {
        return new TemplateFailure(arguments.length == 0 ? format : format.formatted(arguments));
    }
}
