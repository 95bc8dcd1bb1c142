package org.waggle.executor.engine;

import org.waggle.common.data.Precision;
import org.waggle.common.recipe.Offload;

/**
 * Upper bounds, in bytes, on the tensors that the scripts allocate on a GPU besides weights, gradients and the KV
 * cache. They are linear in tokens, and hold for any mix of lengths. integration-tests/gpu/test_memory_bounds.py checks
 * them.
 */
public final class GpuMemory {
    private static final long FLOAT = Float.BYTES;

    /** Queries per block of blockwise attention. Must match {@code block_length} in query_blocks.py. */
    private static final long BLOCK_QUERIES = 512;

    /** Sequences per call of FlashAttention. Must match {@code call_sequences} in flash_calls.py. */
    private static final long FLASH_SEQUENCES = 64;

    /** Tokens by which FlashAttention's backward pass pads each sequence. */
    private static final long FLASH_PADDING = 128;

    /** The largest head that FlashAttention takes. Must match {@code has_flash} in flash.py. */
    private static final int FLASH_HEAD_SIZE = 256;

    /** The most sequences of a call of FlashAttention. */
    private static final long FLASH_GRID = 65_535;

    /** At least as many streaming multiprocessors as any supported GPU has. */
    private static final long MULTIPROCESSORS = 192;

    /** Values per piece when a large temporary tensor is split. Must match {@code temporary_values} in layers.py. */
    private static final long TEMPORARY_VALUES = 1 << 25;

    /** Bytes per token of ids, positions, indices and scores. */
    private static final long INDICES = 512;

    private final ModelShape shape;
    private final Precision precision;
    private final Layers layers;
    private final Widths widths;
    private final DecodingMemory cache;
    private final ExpertMemory experts;

    /**
     * The layers' memory use.
     *
     * @param count number of layers
     * @param saved bytes per token that all layers save without gradient checkpointing
     * @param working bytes per token of one layer's forward and backward pass, without attention scores
     * @param inference bytes per token of one layer in a prefill
     * @param weights bytes of temporary copies of one layer's weights or gradients
     * @param heads most query heads of a layer
     * @param headSize largest size of a head
     * @param keyWidth most values of a token's keys in a layer
     * @param capsLogits whether the LM head has a soft cap
     */
    public record Layers(
            int count,
            long saved,
            long working,
            long inference,
            long weights,
            int heads,
            int headSize,
            long keyWidth,
            boolean capsLogits) {}

    /** The sizes of the tensors outside the layers; see {@link TextShape}. */
    private record Widths(int hidden, int vocabulary, int values, boolean hasLmHead) {
        static final Widths NONE = new Widths(0, 0, 0, false);
    }

    public GpuMemory(TextShape shape, Precision precision, Layers layers) {
        this(
                shape,
                precision,
                layers,
                new Widths(shape.hidden(), shape.vocabulary(), shape.values(), shape.hasLmHead()));
    }

    private GpuMemory(ModelShape shape, Precision precision, Layers layers, Widths widths) {
        this.shape = shape;
        this.precision = precision;
        this.layers = layers;
        this.widths = widths;
        this.cache = shape.decodingMemory(precision);
        this.experts = ExpertMemory.of(shape.layout(), precision);
    }

    /**
     * Returns the bounds for the passes on one GPU of a divided model.
     *
     * @param waiting the most micro-batches that have gone forward through a part, but not yet back; the last part has
     *     only one
     */
    public GpuMemory of(ModelPart part, int waiting) {
        int batches = part.isLast() ? 1 : waiting;
        Layers own = new Layers(
                batches * part.layers(),
                batches * Math.min(layers.saved(), (part.layers() + 1) * layers.working()),
                layers.working(),
                layers.inference(),
                layers.weights(),
                layers.heads(),
                layers.headSize(),
                layers.keyWidth(),
                layers.capsLogits());
        boolean hasLmHead = widths.hasLmHead() && part.isLast();
        return new GpuMemory(
                shape, precision, own, new Widths(widths.hidden(), widths.vocabulary(), widths.values(), hasLmHead));
    }

    /** Returns the memory sizes of the KV cache. This class's other memory estimates do not include the cache. */
    public DecodingMemory cache() {
        return cache;
    }

    /** Returns the KV cache of a session, assuming that the GPU has FlashAttention. */
    public KvCache cache(int slots, int tokens, int limitMib) {
        return new KvCache(cache, cache.isPaged(precision), slots, tokens, limitMib * KvCache.MIB);
    }

    /**
     * Returns an estimate, not a bound, for a model that saves {@code bytesPerToken} of activations for its backward
     * pass.
     */
    public static GpuMemory linear(ModelShape shape, Precision precision, long bytesPerToken) {
        return new GpuMemory(shape, precision, new Layers(1, 0, bytesPerToken, 0, 0, 0, 0, 0, false), Widths.NONE);
    }

    /**
     * Returns the token count of the largest micro-batch. It exceeds the limit if a single item does, since items are
     * never split.
     *
     * @param limit {@code micro-batch-tokens}
     * @param sequences maximum sequences per item
     * @param length maximum tokens of a prompt plus its completion
     */
    public long microBatchTokens(int limit, int sequences, int length) {
        return Math.max(
                limit,
                sequences * (length + 1L)
                        + (sequences + 1L) * shape.gpuPadding().stateTokens());
    }

    /**
     * Returns an upper bound on the GPU bytes that a forward and backward pass, or any scoring pass, needs for a
     * micro-batch. {@code tokens} comes from {@link #microBatchTokens}.
     */
    public long training(Activations activations, long tokens, int headChunkTokens) {
        long saved = switch (activations) {
            case KEPT -> layers.saved();
            case RECOMPUTED -> layers.count() * stream();
        };
        return tokens * saved + temporary(tokens, headChunkTokens);
    }

    /** Returns the part of {@link #training} that no pass leaves behind, and that another model's pass can thus use. */
    public long temporary(long tokens, int headChunkTokens) {
        // The GPU and the lengths decide which kind of attention runs.
        long attention = Math.max(blockwiseAttention(tokens), flashBackward(tokens));
        long head = Math.max(head(Math.min(tokens, headChunkTokens)), gradientNorms(tokens));
        return pass(tokens, layers.working(), attention, head);
    }

    /** Returns an upper bound on the GPU bytes of scoring a micro-batch with a model that is not trained. */
    public long scoring(long tokens, int headChunkTokens) {
        return pass(tokens, layers.inference(), blockwiseAttention(tokens), head(Math.min(tokens, headChunkTokens)));
    }

    private long pass(long tokens, long layerPerToken, long attention, long head) {
        // The final norm's input and output, the scored rows, their gradients, and temporaries.
        long outer = 8 * stream() + INDICES + 4 * FLOAT * widths.values();
        long layer = tokens * layerPerToken + Math.max(attention, experts.stacks()) + layers.weights();
        return tokens * outer + Math.max(layer, (widths.hasLmHead() ? head : 0) + tokens * layers.inference());
    }

    private long blockwiseAttention(long tokens) {
        return tokens * attention(Math.min(tokens, BLOCK_QUERIES));
    }

    /** Returns the bytes of a micro-batch's hidden states between two layers. */
    public long hiddenStates(long tokens) {
        return tokens * stream();
    }

    /**
     * Returns how many bytes of the {@link #training} estimate are offloaded to host memory, assuming gradient
     * checkpointing.
     */
    public long offloaded(Offload offload, long tokens) {
        return offload.movesActivations() ? tokens * layers.count() * stream() : 0;
    }

    /**
     * Returns an upper bound on the GPU bytes of a decoding session's temporary tensors, during prefill, appending
     * tokens and decoding steps.
     *
     * @param promptTokens length of the longest prompt
     */
    public long decoding(KvCache session, int promptTokens) {
        int slots = session.slots();
        int tokens = session.tokens();
        long rows = Padding.rows(slots);
        long perToken = layers.inference() + 2 * stream() + INDICES;
        // A part of the prompts has its own cache, which is copied once. Masked attention reads 128 queries at
        // once.
        long prefill = PrefillLimits.maxPrefillTokens(slots, promptTokens)
                        * (perToken + attention(128) + 2 * cache.bytesPerToken())
                + 2 * rows * cache.bytesPerSlot();
        long step = rows * (perToken + stepRow());
        long layer = Math.max(rowAttention(session), pagedAttention(session));
        // Moving slots and sharing pages copy parts of the cache.
        long moved = Math.min(cache.cache(slots, tokens), TEMPORARY_VALUES * precision.bytes());
        // An append attends, and updates recurrent state, for one span at a time.
        long append = PrefillLimits.maxAppendTokens(slots, tokens) * perToken
                + Padding.cache(tokens) * attention(PrefillLimits.SPAN_TOKENS)
                + 4 * cache.bytesPerSlot();
        return Math.max(append, Math.max(prefill, step) + Math.max(layer, moved)) + experts.stacks();
    }

    /**
     * Returns an upper bound on the pool in which a session's CUDA graphs keep the temporary tensors of a step. Nothing
     * else can use that memory, so it comes on top of {@link #decoding}.
     */
    public long graphPool(KvCache session) {
        long step = layers.inference() + 2 * stream() + INDICES + stepRow();
        return Padding.rows(session.slots()) * step
                + (session.isPaged() ? pagedAttention(session) : rowAttention(session))
                + experts.stacks();
    }

    /** Returns a step's bytes per sequence for its experts or for sampling, which do not run together. */
    private long stepRow() {
        // Sampling with top-p sorts the logits, which takes int64 indices and a workspace.
        return Math.max(experts.stepRow(), 14 * FLOAT * widths.vocabulary());
    }

    /** Returns the bytes of a step's attention without pages: one layer of the cache as float32, and its scores. */
    private long rowAttention(KvCache session) {
        return (long) Padding.rows(session.wholeSlots()) * Padding.cache(session.tokens() + 1) * unfusedKey();
    }

    /**
     * Returns the bytes of a step's attention on pages: a query and a result for each page, and any copies of pages.
     */
    private long pagedAttention(KvCache session) {
        if (!session.isPaged()) {
            return 0;
        }
        PageLayout layout = PageLayout.of(0, session.tokens());
        long rows = Padding.rows(session.slots());
        long reads = rows * layout.pages(session.tokens());
        long pair = 2 * layers.keyWidth() * precision.bytes();
        long gathered = cache.staticLayers().stream()
                .filter(layer -> layer.softCap() > 0 || !hasFlash(layer.headSize()) || reads > FLASH_GRID)
                .mapToLong(layer -> Math.max(session.slotTokens(), TEMPORARY_VALUES / (2L * layer.keyWidth())))
                .max()
                .orElse(0);
        return reads * layers.heads() * FLOAT * (layers.headSize() + 4L)
                + rows * layout.pageTokens() * pair
                + Math.min(gathered, rows * session.slotTokens()) * (2 * pair + unfusedKey());
    }

    /** Must match {@code has_flash} in flash.py. */
    private static boolean hasFlash(int headSize) {
        return headSize % 8 == 0 && (headSize <= 192 || headSize == FLASH_HEAD_SIZE);
    }

    private long unfusedKey() {
        return FLOAT * (layers.keyWidth() * 2 + 4L * layers.heads());
    }

    private long stream() {
        return FLOAT * widths.hidden();
    }

    /**
     * Returns attention's bytes per key: a query block's scores, weights, their gradient and masks, plus copies and
     * gradients of the keys and values.
     */
    private long attention(long queries) {
        return FLOAT * (queries * (3L * layers.heads() + 1) + 10 * layers.keyWidth());
    }

    /**
     * Returns the bytes of FlashAttention's deterministic backward pass. It sums the queries' gradient in float32, in
     * enough copies to give each multiprocessor a head of a sequence, and returns gradients for every query head.
     */
    private long flashBackward(long tokens) {
        long sums = (MULTIPROCESSORS + layers.heads()) * tokens
                + FLASH_PADDING * (MULTIPROCESSORS + FLASH_SEQUENCES * layers.heads());
        long paddedHead = (Math.min(layers.headSize(), FLASH_HEAD_SIZE) + 63L) / 64 * 64;
        return precision == Precision.FLOAT32 ? 0 : FLOAT * paddedHead * (sums + 3 * tokens * layers.heads());
    }

    /**
     * Returns the LM head's bytes: the logits of two chunks, two float32 temporaries (six with a soft cap), and the
     * weight's gradient.
     */
    private long head(long chunk) {
        long perLogit = 2L * precision.bytes() + FLOAT * (layers.capsLogits() ? 6 : 2);
        return widths.vocabulary() * (chunk * perLogit + (long) widths.hidden() * precision.bytes());
    }

    /** Returns the bytes of the temporary tensors in {@code blockwise_gradient_norm}. */
    private long gradientNorms(long tokens) {
        return 6 * FLOAT * Math.min(TEMPORARY_VALUES, widths.vocabulary() * Math.max(tokens, widths.hidden()));
    }
}
