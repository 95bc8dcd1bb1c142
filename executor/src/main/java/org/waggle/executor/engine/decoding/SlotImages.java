package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDManager;
import ai.djl.pytorch.jni.IValue;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.waggle.executor.engine.decoding.SessionModel.Fed;
import org.waggle.executor.engine.image.ImageCursor;
import org.waggle.executor.engine.image.ImageTable;
import org.waggle.executor.engine.image.PassImages;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * Follows the images of each slot of a session, and hands each call the rows and rotary positions of its tokens. It
 * goes by slots, so the rows of the cache can move. Not thread-safe.
 */
final class SlotImages {
    private final GeneratingPolicy policy;
    private final ImageTable images;
    private final SlotTable table;
    private final ImageCursor[] cursors;

    SlotImages(GeneratingPolicy policy, ImageTable images, SlotTable table) {
        this.policy = policy;
        this.images = images;
        this.table = table;
        this.cursors = new ImageCursor[table.rows()];
        Arrays.fill(cursors, ImageCursor.START);
    }

    /** Runs a call that feeds these tokens, on a model that carries whatever images change for them. */
    <T> T feed(List<Fed> fed, IValue model, Function<IValue, T> call) {
        PassImages pass = new PassImages(images);
        for (Fed each : fed) {
            if (each.isPrompt()) {
                pass.add(ImageCursor.START, each.ids(), each.from(), each.to(), each.start());
            } else {
                int slot = table.slot(each.row());
                cursors[slot] = pass.add(cursors[slot], each.ids(), each.from(), each.to(), each.start());
            }
        }
        if (pass.isEmpty()) {
            return call.apply(model);
        }
        try (PtNDManager scope = policy.scope();
                TorchArguments arguments = new TorchArguments();
                IValue seeing = policy.decoding()
                        .value("seeing_model", arguments.shared(model).dictionary(pass.extras(scope)))) {
            return call.apply(seeing);
        }
    }

    /** Records that a slot now holds a prompt. */
    void seat(int slot, int[] prompt) {
        cursors[slot] = ImageCursor.after(prompt, images);
    }

    /** Records that slot {@code from[i]} was copied to slot {@code to[i]}, for all i at once. */
    void fork(int[] from, int[] to) {
        ImageCursor[] before = cursors.clone();
        IntStream.range(0, from.length).forEach(i -> cursors[to[i]] = before[from[i]]);
    }
}
