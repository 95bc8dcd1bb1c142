package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.jni.IValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.executor.engine.runtime.TorchArguments;

/**
 * The TorchScript model that a session feeds its tokens to. If the policy has {@link RolloutActivations}, this follows
 * each slot's sequence, and lets each call write its activations there. If it reads images, each call gets those of its
 * tokens. No policy does both. Not thread-safe.
 */
final class SessionModel implements AutoCloseable {
    private final GeneratingPolicy policy;
    private final IValue model;
    private final SlotTable table;
    private final @Nullable RolloutActivations kept;
    private final @Nullable SlotImages images;

    /** Each slot's node in the {@link TokenTree}: that of the last token that it was fed. */
    private final int[] nodes;

    /**
     * The tokens {@code ids[from, to)}, which a call feeds to a row of the cache, or which are one of its
     * {@link #prompts}. Later calls feed the ids that follow.
     *
     * @param start the index of the first one among the call's tokens
     */
    record Fed(int row, int start, int[] ids, int from, int to) {
        private static final int NO_ROW = -1;

        static List<Fed> prompts(List<int[]> prompts) {
            List<Fed> fed = new ArrayList<>();
            int start = 0;
            for (int[] prompt : prompts) {
                fed.add(new Fed(NO_ROW, start, prompt, 0, prompt.length));
                start += prompt.length;
            }
            return fed;
        }

        boolean isPrompt() {
            return row == NO_ROW;
        }

        int[] tokens() {
            return to - from == ids.length ? ids : Arrays.copyOfRange(ids, from, to);
        }
    }

    SessionModel(GeneratingPolicy policy, SlotTable table) {
        this.policy = policy;
        this.model = policy.decodingModel().acquire();
        this.table = table;
        this.kept = policy.rolloutActivations().orElse(null);
        this.images = policy.images()
                .map(shown -> new SlotImages(policy, shown, table))
                .orElse(null);
        this.nodes = new int[table.rows()];
        Arrays.fill(nodes, TokenTree.ABSENT);
    }

    /** Runs a call of the script, which must feed exactly these tokens, in this order, to the model that it gets. */
    <T> T feed(Supplier<List<Fed>> tokens, Function<IValue, T> call) {
        if (images != null) {
            return images.feed(tokens.get(), model, call);
        }
        return kept == null ? call.apply(model) : keep(kept, tokens.get(), call);
    }

    /** Like {@link #feed}, for a call without a result. */
    void run(Supplier<List<Fed>> tokens, Consumer<IValue> call) {
        feed(tokens, weights -> {
            call.accept(weights);
            return weights;
        });
    }

    /** Returns whether the model that a call got carries nothing for that call alone. */
    boolean isPlain(IValue weights) {
        return weights.equals(model);
    }

    private <T> T keep(RolloutActivations kept, List<Fed> fed, Function<IValue, T> call) {
        int count = fed.stream().mapToInt(each -> each.tokens().length).sum();
        // A retried task, or a second prefill, repeats tokens.
        boolean isNew = fed.stream().anyMatch(each -> kept.find(node(each), each.tokens()) == TokenTree.ABSENT);
        OptionalInt first = isNew ? kept.reserve(count) : OptionalInt.empty();
        if (first.isEmpty()) {
            T result = call.apply(model);
            fed.forEach(each -> advance(each, kept.find(node(each), each.tokens())));
            return result;
        }
        int row = first.getAsInt();
        try (TorchArguments arguments = new TorchArguments();
                IValue keeping = policy.decoding()
                        .value(
                                "keeping_model",
                                arguments
                                        .shared(model)
                                        .tensor(kept.values())
                                        .integer(row)
                                        .integer(count))) {
            T result = call.apply(keeping);
            for (Fed each : fed) {
                advance(each, kept.add(node(each), each.tokens(), row));
                row += each.tokens().length;
            }
            return result;
        }
    }

    /** Records that a slot now holds a prompt that has been fed. */
    void seat(int slot, int[] prompt) {
        if (kept != null) {
            nodes[slot] = kept.find(TokenTree.ROOT, prompt);
        }
        if (images != null) {
            images.seat(slot, prompt);
        }
    }

    /** Records that slot {@code from[i]} was copied to slot {@code to[i]}, for all i at once. */
    void fork(int[] from, int[] to) {
        int[] before = nodes.clone();
        IntStream.range(0, from.length).forEach(i -> nodes[to[i]] = before[from[i]]);
        if (images != null) {
            images.fork(from, to);
        }
    }

    @Override
    public void close() {
        policy.decodingModel().release();
    }

    private int node(Fed fed) {
        return fed.isPrompt() ? TokenTree.ROOT : nodes[table.slot(fed.row())];
    }

    private void advance(Fed fed, int node) {
        if (!fed.isPrompt()) {
            nodes[table.slot(fed.row())] = node;
        }
    }
}
