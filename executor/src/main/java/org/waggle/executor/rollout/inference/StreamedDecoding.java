package org.waggle.executor.rollout.inference;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.Draw;

/** A session that decodes one sequence and streams its text, holding back incomplete UTF-8 sequences. */
final class StreamedDecoding implements DecodingSession {
    private static final char INCOMPLETE = '\uFFFD';

    private final DecodingSession session;
    private final Consumer<String> sink;
    private final int held;
    private int[] tokens = {};
    private int written;

    /**
     * Wraps a session.
     *
     * @param held number of trailing characters to hold back, because they may be the start of a stop string
     */
    StreamedDecoding(DecodingSession session, Consumer<String> sink, int held) {
        this.session = session;
        this.sink = sink;
        this.held = held;
    }

    /** Emits the part of the text that has not been streamed yet. */
    void finish(String text) {
        if (text.length() > written) {
            sink.accept(text.substring(written));
            written = text.length();
        }
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings) {
        Draw draw = session.step(slots, uniforms, settings);
        tokens = Arrays.copyOf(tokens, tokens.length + 1);
        tokens[tokens.length - 1] = draw.tokens()[0];
        finish(complete(session.text(tokens)));
        return draw;
    }

    private String complete(String text) {
        int end = Math.max(0, text.length() - held);
        while (end > 0 && (text.charAt(end - 1) == INCOMPLETE || Character.isHighSurrogate(text.charAt(end - 1)))) {
            end--;
        }
        return text.substring(0, end);
    }

    @Override
    public int slots() {
        return 1;
    }

    @Override
    public boolean ends(int token) {
        return session.ends(token);
    }

    @Override
    public String text(int[] drawn) {
        return session.text(drawn);
    }

    @Override
    public void isolate() {
        session.isolate();
    }

    @Override
    public Prefix prefill(List<int[]> prompts) {
        return session.prefill(prompts);
    }

    @Override
    public void seat(Prefix prefix, int[] rows, int[] slots) {
        session.seat(prefix, rows, slots);
    }

    @Override
    public void append(int[] slots, int[][] appended) {
        session.append(slots, appended);
    }

    @Override
    public void close() {
        session.close();
    }
}
