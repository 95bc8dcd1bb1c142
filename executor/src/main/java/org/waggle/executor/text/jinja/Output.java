package org.waggle.executor.text.jinja;

/** The output buffer of a template. */
final class Output {
    private final StringBuilder text = new StringBuilder();
    private final Work work;

    Output(Work work) {
        this.work = work;
    }

    void write(String piece) {
        work.make(piece.length());
        text.append(piece);
    }

    String text() {
        return text.toString();
    }
}
