package org.waggle.executor.engine.decoding;

import ai.djl.pytorch.engine.PtNDArray;
import ai.djl.pytorch.engine.PtNDManager;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.waggle.common.data.SamplingSettings;
import org.waggle.common.failure.RunException;
import org.waggle.common.spi.DecodingSession;
import org.waggle.common.spi.DecodingSession.Bias;
import org.waggle.common.spi.DecodingSession.Candidates;
import org.waggle.executor.engine.DecodingSpec;
import org.waggle.executor.engine.KvCache;
import org.waggle.executor.engine.Padding;
import org.waggle.executor.engine.PrefillLimits;
import org.waggle.executor.engine.runtime.Tensors;
import org.waggle.executor.text.tokenizer.Tokenizer;

/**
 * A decoding session with a KV cache in one of the {@link DecodingForm}s.
 *
 * <p>Each slot has its own positions, so other slots can affect only the rounding of a slot's logits. {@link Batching}
 * makes that rare or impossible, and on a CPU {@link #isolate} removes what remains. Not thread-safe.
 */
sealed class CachedDecoding implements DecodingSession permits PagedDecoding {
    private final GeneratingPolicy policy;
    private final SessionModel model;
    private final Tokenizer tokenizer;
    private final DecodingForm form;
    private final Batching batching;
    private final int slots;
    private final int maxLength;
    private final SlotCache cache;
    private final DecodingStep step;
    private final SlotTable table;
    private final SlotRules rules;
    private final int fewRows;
    private boolean isIsolated;

    CachedDecoding(GeneratingPolicy policy, DecodingSpec spec, SlotTable table, SlotCache cache) {
        this.policy = policy;
        this.tokenizer = spec.tokenizer();
        this.form = cache.form();
        this.batching = policy.batching(form);
        this.slots = spec.slots();
        this.maxLength = spec.maxLength();
        this.fewRows = Padding.fewRows(policy.shape().layout());
        this.table = table;
        this.model = new SessionModel(policy, table);
        this.cache = cache;
        this.rules = new SlotRules(spec.rules(), policy.shape().vocabulary(), table);
        this.step = new DecodingStep(policy, model, cache, batching, tokenizer.ends(), rules);
    }

    /** Opens a session with empty slots, in the fastest form. */
    static CachedDecoding open(GeneratingPolicy policy, DecodingSpec spec) {
        return open(policy, DecodingForm.fastest(policy), spec);
    }

    static CachedDecoding open(GeneratingPolicy policy, DecodingForm form, DecodingSpec spec) {
        int maxLength = spec.maxLength();
        if (!policy.shape().hasLmHead()) {
            throw RunException.input("Cannot generate with the model: it is a classifier with no LM head");
        }
        int positions = policy.shape().maxPositions();
        if (spec.slots() < 1 || maxLength < 1 || maxLength > positions) {
            throw RunException.input(
                    "Invalid decoding session: %d slots of %d tokens (must be at least 1, and at most the"
                            + " model's context length %d)",
                    spec.slots(), maxLength, positions);
        }
        KvCache size = new KvCache(
                policy.decodingMemory(), form == DecodingForm.PAGED, spec.slots(), maxLength, spec.cacheLimit());
        if (size.isPaged()) {
            return PagedDecoding.of(policy, spec, size);
        }
        int slots = form == DecodingForm.FIXED ? size.wholeSlots() : spec.slots();
        SlotTable table = new SlotTable(policy.batching(form).rows(slots));
        return new CachedDecoding(
                policy,
                new DecodingSpec(spec.tokenizer(), slots, maxLength, KvCache.NO_LIMIT, spec.rules()),
                table,
                SlotCache.of(policy, form, table, maxLength));
    }

    /** Launches each kernel of a step separately, for comparison. */
    void avoidGraphs() {
        step.avoidGraphs();
    }

    @Override
    public int slots() {
        return slots;
    }

    @Override
    public boolean ends(int token) {
        return tokenizer.ends(token);
    }

    @Override
    public String text(int[] tokens) {
        return tokenizer.decode(tokens);
    }

    /**
     * Makes each slot's rounding independent of the other slots. Does nothing on a GPU, whose matrix multiplications
     * depend on the batch anyway, so the extra calls would only cost time. Nor does it split exact batches.
     */
    @Override
    public void isolate() {
        isIsolated = policy.settings().gpu().isEmpty() && batching == Batching.PADDED;
    }

    @Override
    public ComputedPrompts prefill(List<int[]> prompts) {
        for (int[] prompt : prompts) {
            if (prompt.length < 1 || prompt.length >= maxLength) {
                throw RunException.input(
                        "Invalid prompt: %d tokens (must be at least 1 and leave room for a completion in %d)",
                        prompt.length, maxLength);
            }
        }
        return new ComputedPrompts(policy, model, form, prompts, isIsolated);
    }

    @Override
    public void seat(Prefix prefix, int[] rows, int[] slots) {
        ComputedPrompts prompts = (ComputedPrompts) prefix;
        for (int i = 0; i < slots.length; i++) {
            table.seat(slots[i], prompts.length(rows[i]));
            rules.endsIn(slots[i], prompts.prompt(rows[i]));
        }
        prompts.seat(cache, rows, slots);
    }

    @Override
    public void append(int[] slots, int[][] tokens) {
        requireAppendable(slots, tokens);
        List<AppendPass.Span> spans = new ArrayList<>();
        for (int i = 0; i < slots.length; i++) {
            if (tokens[i].length > 0) {
                spans.add(withPending(slots[i], tokens[i]));
            }
            table.extend(slots[i], tokens[i].length);
            rules.endsIn(slots[i], tokens[i]);
        }
        cache.reserve(slots);
        feed(spans);
    }

    /** Feeds spans of any length to the cache. */
    void feed(List<AppendPass.Span> spans) {
        boolean keepsImagesWhole =
                policy.images().filter(images -> images.input().bidirectional()).isPresent();
        AppendPass.of(spans, isIsolated ? fewRows : PrefillLimits.CHUNK_TOKENS, keepsImagesWhole)
                .forEach(this::run);
    }

    void run(AppendPass pass) {
        pass.run(policy, model, cache, batching);
    }

    private AppendPass.Span withPending(int slot, int[] tokens) {
        int[] pending = table.pending(slot) == SlotTable.NOTHING_TO_FEED ? new int[0] : new int[] {table.pending(slot)};
        int[] fed =
                IntStream.concat(Arrays.stream(pending), Arrays.stream(tokens)).toArray();
        return new AppendPass.Span(table.row(slot), table.length(slot) - pending.length, fed);
    }

    private void requireAppendable(int[] slots, int[][] tokens) {
        if (tokens.length != slots.length || Arrays.stream(slots).distinct().count() != slots.length) {
            throw new IllegalArgumentException("Invalid slots: %s (must be distinct, one for each of %d token arrays)"
                    .formatted(Arrays.toString(slots), tokens.length));
        }
        for (int i = 0; i < slots.length; i++) {
            requireOccupied(slots[i]);
            if (table.length(slots[i]) + tokens[i].length >= maxLength) {
                throw RunException.input(
                        "Invalid append: %d tokens after %d (must leave room for a completion in %d)",
                        tokens[i].length, table.length(slots[i]), maxLength);
            }
            policy.requireReadable(Arrays.stream(tokens[i]).asLongStream());
        }
    }

    @Override
    public void force(int slot, int token) {
        policy.requireKnown(LongStream.of(token));
        if (table.pending(slot) == SlotTable.NOTHING_TO_FEED) {
            throw new IllegalStateException("Invalid slot: " + slot + " (must have sampled a token to replace)");
        }
        table.replace(slot, token);
        rules.endsIn(slot, token);
    }

    @Override
    public void fork(int[] from, int[] to) {
        if (from.length != to.length
                || Arrays.stream(to).distinct().count() != to.length
                || Arrays.stream(to).anyMatch(slot -> slot < 0 || slot >= slots)) {
            throw new IllegalArgumentException("Invalid slots: %s (must be distinct, one for each of %d sources)"
                    .formatted(Arrays.toString(to), from.length));
        }
        Arrays.stream(from).forEach(this::requireOccupied);
        copy(from, to);
    }

    /** Like {@link #fork}, for any slots of the table. */
    void copy(int[] from, int[] to) {
        int[] copied =
                IntStream.range(0, from.length).filter(i -> from[i] != to[i]).toArray();
        if (copied.length > 0) {
            cache.fork(
                    Arrays.stream(copied).map(i -> from[i]).toArray(),
                    Arrays.stream(copied).map(i -> to[i]).toArray(),
                    Arrays.stream(from).map(table::length).max().orElseThrow());
            table.copy(from, to);
            rules.copy(from, to);
            model.fork(from, to);
        }
    }

    private void requireOccupied(int slot) {
        if (slot < 0 || slot >= slots || table.length(slot) < 1) {
            throw new IllegalStateException("Invalid slot: " + slot + " (must be occupied)");
        }
    }

    @Override
    public List<Candidates> peek(int[] slots, int top, List<int[]> named, double temperature) {
        named.forEach(tokens -> policy.requireKnown(Arrays.stream(tokens).asLongStream()));
        int listed = Math.min(top, rules.vocabulary());
        SamplingSettings settings = new SamplingSettings(temperature, 0, 1, 0, 1);
        Candidates[] candidates = new Candidates[slots.length];
        inParts(slots, (part, scope) -> {
            PtNDArray logits = step.logits(part.order(scope, new float[slots.length], settings, isIsolated), scope);
            List<int[]> byRow = part.byRow(named::get, new int[0]);
            part.read(
                    Guidance.candidates(policy, logits, listed, byRow, settings.scoringTemperature(), scope),
                    candidates);
        });
        return List.of(candidates);
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings) {
        return step(slots, uniforms, settings, List.of());
    }

    @Override
    public Draw step(int[] slots, float[] uniforms, SamplingSettings settings, List<Bias> biases) {
        biases.forEach(bias -> policy.requireKnown(Arrays.stream(bias.tokens()).asLongStream()));
        boolean isPlain = rules.isEmpty() && biases.stream().allMatch(bias -> bias.tokens().length == 0);
        IntFunction<SlotRules.Row> rows = i -> rules.row(slots[i], biases.isEmpty() ? Bias.NONE : biases.get(i));
        Draw draw = new Draw(
                new int[slots.length], new float[slots.length], new float[slots.length], new float[slots.length]);
        inParts(slots, (part, scope) -> {
            DecodingStep.Order order = part.order(scope, uniforms, settings, isIsolated);
            PtNDArray out =
                    isPlain ? step.run(order, scope) : step.run(order, part.byRow(rows, SlotRules.Row.IDLE), scope);
            part.read(Tensors.floats(out), draw);
        });
        IntStream.range(0, slots.length).forEach(i -> rules.endsIn(slots[i], draw.tokens()[i]));
        return draw;
    }

    /** Runs an action for each range of rows that one call of the script computes. */
    private void inParts(int[] slots, BiConsumer<StepRows, PtNDManager> action) {
        if (slots.length == 0) {
            return;
        }
        int rows = gather(slots);
        cache.reserve(slots);
        int atOnce = isIsolated ? fewRows : rows;
        for (int first = 0; first < rows; first += atOnce) {
            StepRows part = new StepRows(table, first, Math.min(atOnce, rows - first), slots);
            if (!part.isIdle()) {
                try (PtNDManager scope = policy.scope()) {
                    action.accept(part, scope);
                }
            }
        }
    }

    @Override
    public void close() {
        step.close();
        cache.close();
        model.close();
    }

    /** Returns the padded row count: on a GPU a power of two, so that a session needs few CUDA graphs. */
    private int rows(int used) {
        return switch (form) {
            case POOLED, GROWING -> batching.rows(used);
            case PAGED, FIXED -> Math.min(batching.rows(slots), batching.rows(Integer.highestOneBit(2 * used - 1)));
        };
    }

    /**
     * Moves the given slots to the first rows of the KV cache if that saves enough rows, or if the cache prefers
     * another order. Returns the number of rows to compute.
     */
    int gather(int[] slots) {
        for (int slot : slots) {
            requireOccupied(slot);
            if (table.length(slot) >= maxLength) {
                throw new IllegalStateException(
                        "Invalid slot: %d (must be occupied and hold fewer than %d tokens, holds %d)"
                                .formatted(slot, maxLength, table.length(slot)));
            }
        }
        int[] moves = cache.order(slots)
                .map(table::arrange)
                .orElseGet(() -> isWorthGathering(slots) ? table.gather(slots) : new int[0]);
        if (moves.length > 0) {
            int longest = Arrays.stream(moves)
                    .map(row -> table.length(table.slot(row)))
                    .max()
                    .orElseThrow();
            cache.move(moves, longest);
        }
        return rows(table.rowsUsed(slots));
    }

    /**
     * A CPU pays for every idle row in every step, but for a move only once. On a GPU, idle rows add no kernel
     * launches, whereas a move does.
     */
    private boolean isWorthGathering(int[] slots) {
        int needed = batching.rows(slots.length);
        int spanned = batching.rows(table.rowsUsed(slots));
        return policy.settings().gpu().isEmpty() ? needed < spanned : 2 * needed <= spanned;
    }
}
