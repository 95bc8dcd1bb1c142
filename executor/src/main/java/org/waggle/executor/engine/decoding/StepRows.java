package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.nio.FloatBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.common.spi.DecodingSession.Draw;
import org.waggle.executor.engine.runtime.Tensors;

/** A range of KV cache rows that one script call advances by a token. Builds the call's input and reads its output. */
final class StepRows {
    private static final float LARGEST_UNIFORM = 1 - 0x1p-22f;

    private final SlotTable table;
    private final int first;
    private final int rows;
    private final int[] slots;
    private final int[] own;

    /**
     * Selects {@code rows} cache rows, starting at {@code first}.
     *
     * @param slots all slots of this decoding step, including those outside the range; a row whose slot is not listed
     *     is idle
     */
    StepRows(SlotTable table, int first, int rows, int[] slots) {
        this.table = table;
        this.first = first;
        this.rows = rows;
        this.slots = slots;
        this.own = IntStream.range(0, slots.length)
                .filter(i -> row(i) >= 0 && row(i) < rows)
                .toArray();
    }

    boolean isIdle() {
        return own.length == 0;
    }

    /**
     * Returns the script's input.
     *
     * @param uniforms one for each of the slots
     * @param isolated whether attention is cut into {@link KeyRuns}
     */
    DecodingStep.Order order(PtNDManager scope, float[] uniforms, SamplingSettings settings, boolean isolated) {
        PtNDArray tensor = DecodingStep.feed(scope, rows);
        FloatBuffer feed = Tensors.floats(tensor);
        writeIdle(feed);
        int[] keys = new int[rows];
        boolean early = false;
        for (int i : own) {
            int row = row(i);
            feed.put(4 * rows + row, Math.min(uniforms[i], LARGEST_UNIFORM));
            if (table.sampledTokens(slots[i]) < settings.minTokens()) {
                feed.put(3 * rows + row, 1);
                early = true;
            }
            if (table.pending(slots[i]) != SlotTable.NOTHING_TO_FEED) {
                keys[row] = table.length(slots[i]);
                feed.put(row, table.pending(slots[i]));
                feed.put(rows + row, keys[row] - 1);
                feed.put(2 * rows + row, 0);
            }
        }
        return new DecodingStep.Order(tensor, first, keys, isolated ? KeyRuns.of(keys) : new int[0], early, settings);
    }

    /**
     * Copies the script's output into these rows' entries of {@code draw}, and appends each sampled token to its slot.
     */
    void read(FloatBuffer out, Draw draw) {
        for (int i : own) {
            int row = row(i);
            draw.tokens()[i] = (int) out.get(row);
            draw.logpSampled()[i] = out.get(rows + row);
            draw.logpPolicy()[i] = out.get(2 * rows + row);
            draw.entropy()[i] = out.get(3 * rows + row);
            table.append(slots[i], draw.tokens()[i]);
        }
    }

    /** Returns one value per row of this range, given those of the slots by index. Idle rows get {@code idle}. */
    <T> List<T> byRow(IntFunction<T> bySlot, T idle) {
        List<T> values = new ArrayList<>(Collections.nCopies(rows, idle));
        IntStream.of(own).forEach(i -> values.set(row(i), bySlot.apply(i)));
        return values;
    }

    /**
     * Copies each row's next-token candidates to its slot's entry in {@code bySlot}, and records that the slot's
     * pending token has been fed to the model.
     */
    void read(List<Candidates> byRow, Candidates[] bySlot) {
        for (int i : own) {
            bySlot[i] = byRow.get(row(i));
            table.replace(slots[i], SlotTable.NOTHING_TO_FEED);
        }
    }

    /**
     * Initializes every row's input as idle. An idle row is fed token 0 after its last token, a position that its next
     * real token overwrites.
     */
    private void writeIdle(FloatBuffer feed) {
        for (int row = 0; row < rows; row++) {
            feed.put(row, 0);
            feed.put(rows + row, table.length(table.slot(first + row)));
            feed.put(2 * rows + row, 1);
            feed.put(3 * rows + row, 0);
            feed.put(4 * rows + row, 0);
        }
    }

    private int row(int index) {
        return table.row(slots[index]) - first;
    }
}
