package org.waggle.executor.text.tokenizer;

import ai.djl.huggingface.tokenizers.Encoding;
import ai.djl.huggingface.tokenizers.HuggingFaceTokenizer;
import ai.djl.huggingface.tokenizers.jni.CharSpan;
import ai.djl.huggingface.tokenizers.jni.TokenizersLibrary;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.waggle.common.architecture.Multimodal;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.TextFiles;

/**
 * A Hugging Face tokenizer, defined by {@code tokenizer.json} and {@code tokenizer_config.json}. Thread-safe. Its
 * native memory is freed when it is closed or garbage collected.
 */
public final class Tokenizer implements AutoCloseable {
    /** Name of the file with vocabulary and rules. */
    public static final String RULES_FILE = "tokenizer.json";

    /** Name of the file that declares the special tokens. */
    public static final String CONFIG_FILE = "tokenizer_config.json";

    /** Name of the file with generation settings. */
    public static final String GENERATION_FILE = "generation_config.json";

    /** Name of the model config, which also supplies generation settings if their file is missing. */
    public static final String MODEL_FILE = "config.json";

    /** Key of the tokens that were added to a vocabulary. */
    static final String ADDED = "added_tokens";

    private static final String CONTENT = "content";
    private static final Map<String, String> AS_IS =
            Map.of("addSpecialTokens", "false", "truncation", "false", "padding", "false");

    private static final Cleaner CLEANER = Cleaner.create();

    private final HuggingFaceTokenizer tokenizer;
    private final Cleaner.Cleanable memory;
    private final Optional<BoundaryTokens> surrounding;
    private final OptionalInt endOfSequence;
    private final Set<Integer> ends;
    private final OptionalInt padding;
    private final ControlTokens controlTokens;
    private final SpecialTokens specialTokens;
    private final SpecialTags tags;
    private final Optional<Harmony> harmony;

    private Tokenizer(
            HuggingFaceTokenizer tokenizer,
            Optional<BoundaryTokens> surrounding,
            Function<String, OptionalInt> special,
            Set<Integer> ends,
            ControlTokens controlTokens,
            TokenIds ids) {
        this.harmony = Harmony.of(controlTokens, ids);
        this.specialTokens = new SpecialTokens(controlTokens.special(), special.apply("bos_token"));
        this.controlTokens = controlTokens;
        this.tokenizer = tokenizer;
        this.memory = CLEANER.register(this, tokenizer::close);
        this.surrounding = surrounding;
        this.endOfSequence = special.apply("eos_token");
        this.ends = ends;
        harmony.ifPresent(format -> ends.addAll(format.stops()));
        this.tags = SpecialTags.of(controlTokens.special(), ids, ends);
        this.padding = special.apply("pad_token");
    }

    /**
     * Opens a folder's tokenizer.
     *
     * @throws RunException if a file is missing or damaged
     */
    public static Tokenizer open(Path folder) {
        return of(TextFiles.read(folder.resolve(RULES_FILE)), TextFiles.read(folder.resolve(CONFIG_FILE)));
    }

    /** Opens a tokenizer whose only stop token is EOS. */
    public static Tokenizer of(String rules, String config) {
        return of(Map.of(RULES_FILE, rules, CONFIG_FILE, config));
    }

    /**
     * Opens a tokenizer.
     *
     * @param files file contents by name: {@value #RULES_FILE}, and any other tokenizer and config files
     * @throws RunException if a file is malformed
     */
    public static Tokenizer of(Map<String, String> files) {
        String text = files.getOrDefault(RULES_FILE, "");
        JsonNode rules = UntrustedJson.tree(text, RULES_FILE);
        TokenizerJsonCheck.check(rules);
        DeclaredTokens declared = DeclaredTokens.of(files);
        List<ObjectNode> missing = KeptTags.plus(declared.missingFrom(rules.path(ADDED)), rules.path(ADDED));
        TokenIds ids = new TokenIds(rules, missing, size(UntrustedJson.object(files, MODEL_FILE)));
        Function<String, OptionalInt> special =
                name -> ids.known(declared.named().getOrDefault(name, ""));
        OptionalInt end = special.apply("eos_token");
        String complete =
                missing.isEmpty() || !(rules instanceof ObjectNode object) ? text : with(missing, ids, object);
        return new Tokenizer(
                load(complete),
                BoundaryTokens.of(UntrustedJson.object(files, CONFIG_FILE), special),
                special,
                ends(
                        end,
                        UntrustedJson.object(files, files.containsKey(GENERATION_FILE) ? GENERATION_FILE : MODEL_FILE)),
                ControlTokens.of(rules.path(ADDED)),
                ids);
    }

    /** Returns a tokenizer's files with EOS as the padding token if they name none, so that transformers can batch. */
    public static Map<String, String> withPaddingToken(Map<String, String> files) {
        Map<String, String> named = DeclaredTokens.of(files).named();
        Map<String, String> all = new TreeMap<>(files);
        if (named.getOrDefault("pad_token", "").isEmpty()) {
            ObjectNode config = UntrustedJson.object(files, CONFIG_FILE).deepCopy();
            all.put(CONFIG_FILE, config.put("pad_token", named.get("eos_token")).toPrettyString() + "\n");
        }
        return all;
    }

    private static OptionalInt size(JsonNode model) {
        JsonNode size = Multimodal.textKeys(model).path("vocab_size");
        return size.isInt() ? OptionalInt.of(size.intValue()) : OptionalInt.empty();
    }

    /**
     * Returns {@code tokenizer.json} with the missing tokens merged in. They replace entries with the same text,
     * because the library keeps the first duplicate.
     */
    private static String with(List<ObjectNode> missing, TokenIds ids, ObjectNode rules) {
        Map<String, JsonNode> added = new LinkedHashMap<>();
        rules.path(ADDED).forEach(token -> added.put(token.path(CONTENT).asText(), token));
        missing.forEach(token -> {
            String text = token.path(CONTENT).asText();
            added.put(text, token.put("id", ids.id(text)));
        });
        return rules.set(ADDED, JsonNodeFactory.instance.arrayNode().addAll(added.values()))
                .toString();
    }

    private static Set<Integer> ends(OptionalInt end, JsonNode generation) {
        Set<Integer> ends = new TreeSet<>();
        end.ifPresent(ends::add);
        String key = "eos_token_id";
        JsonNode further = (generation.hasNonNull(key) ? generation : Multimodal.textKeys(generation)).path(key);
        if (further.isInt()) {
            ends.add(further.intValue());
        }
        further.forEach(id -> ends.add(id.asInt()));
        return ends;
    }

    /**
     * Tokenizes a text without adding special tokens.
     *
     * @throws RunException if the text has a character that the vocabulary lacks
     */
    public int[] encode(String text) {
        return encode(text, false);
    }

    /**
     * Tokenizes a standalone text and adds the tokenizer's special tokens, such as BOS. Most tokenizers add none.
     *
     * @throws RunException if the text has a character that the vocabulary lacks
     */
    public int[] encodeSequence(String text) {
        return surrounding.map(around -> around.around(encode(text, false))).orElseGet(() -> encode(text, true));
    }

    private int[] encode(String text, boolean special) {
        return encoding(text, () -> ids(text, special));
    }

    /** Tokenizes a pair with its special tokens. If one text is empty, the other stands alone. */
    public EncodedTexts encodePair(String first, String second) {
        return encoding(first + second, () -> {
            Encoding encoding = first.isEmpty() || second.isEmpty()
                    ? tokenizer.encode(first + second, true, false)
                    : tokenizer.encode(first, second, true, false);
            return new EncodedTexts(
                    narrowed(encoding.getIds()), narrowed(encoding.getTypeIds()), narrowed(encoding.getSequenceIds()));
        });
    }

    /** Like {@link #encode}, with a loss mask that selects the tokens overlapping the given code point offsets. */
    public MaskedTokens encodeMasked(String text, BitSet trained) {
        return encoding(text, () -> {
            Encoding encoding = tokenizer.encode(text, false, false);
            CharSpan[] spans = encoding.getCharTokenSpans();
            return MaskedTokens.of(narrowed(encoding.getIds()), i -> spans[i] != null && overlaps(spans[i], trained));
        });
    }

    /**
     * Returns whether a token's span covers any of the positions. An empty span counts as the character before it,
     * because a tokenizer that trims offsets reports a space that way.
     */
    private static boolean overlaps(CharSpan span, BitSet positions) {
        int start = Math.max(0, Math.min(span.getStart(), span.getEnd() - 1));
        return !positions.get(start, span.getEnd()).isEmpty();
    }

    private static int[] narrowed(long[] values) {
        return Arrays.stream(values).mapToInt(Math::toIntExact).toArray();
    }

    /** Runs a native call that tokenizes a text. If it fails, names the character that the vocabulary lacks. */
    private <R> R encoding(String text, Supplier<R> call) {
        try {
            return call.get();
        } catch (RuntimeException e) {
            throw RunException.input(
                    "Cannot encode '%s': %s (the tokenizer's vocabulary lacks it)", text, unknown(text, e));
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /**
     * Decodes token ids, skipping special tokens and the negative ids of images. {@link Harmony} describes the text of
     * that format's messages.
     */
    public String decode(int[] tokens) {
        int[] ids = IntStream.of(tokens).filter(id -> id >= 0).toArray();
        Function<int[], String> plain = part -> decode(part, true);
        return harmony.map(format -> format.text(ids, plain, this::decodeVerbatim))
                .orElseGet(() -> plain.apply(ids));
    }

    /** Returns a turn's text with whatever marks its reasoning and tool calls, even if those are special tokens. */
    public String decodeMarked(int[] tokens) {
        return harmony.isPresent() ? decode(tokens) : decodeVerbatim(tokens);
    }

    /** Tokenizes the text of a turn, as {@link #decode} gives it, without the token that ends it. */
    public int[] encodeTurn(String text) {
        return encode(harmony.isPresent() ? Harmony.written(text) : text);
    }

    /** Returns the message format of gpt-oss, if this tokenizer has its tokens. */
    public Optional<Harmony> harmony() {
        return harmony;
    }

    /** Returns the text of token ids, special tokens included. An image appears as {@code [64 image tokens]}. */
    public String decodeVerbatim(int[] tokens) {
        StringBuilder text = new StringBuilder();
        int from = 0;
        for (int to = 1; to <= tokens.length; to++) {
            boolean isImage = tokens[from] < 0;
            if (to == tokens.length || (tokens[to] < 0) != isImage) {
                text.append(
                        isImage
                                ? "[" + (to - from) + " image tokens]"
                                : decode(Arrays.copyOfRange(tokens, from, to), false));
                from = to;
            }
        }
        return text.toString();
    }

    /** As {@link #decode}, but keeps the special tokens that are tags, such as {@code <answer>} and its end. */
    public String decodeTagged(int[] tokens) {
        return tags.areIn(tokens) ? decode(tags.kept(tokens), false) : decode(tokens);
    }

    private String decode(int[] tokens, boolean skipSpecial) {
        try {
            return tokenizer.decode(Arrays.stream(tokens).asLongStream().toArray(), skipSpecial);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    /**
     * Returns the id of the EOS token.
     *
     * @throws RunException if there is none, as in BERT's tokenizer
     */
    public int endOfSequence() {
        return endOfSequence.orElseThrow(
                () -> RunException.input("Missing value: eos_token in %s, or its id in %s", CONFIG_FILE, RULES_FILE));
    }

    /** Returns a matcher that finds this tokenizer's special tokens in text. */
    public SpecialTokens specialTokens() {
        return specialTokens;
    }

    /** Returns the texts that this tokenizer always encodes as control tokens. */
    public ControlTokens controlTokens() {
        return controlTokens;
    }

    /** Returns the stop token ids in ascending order. */
    public int[] ends() {
        return ends.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns whether a token is a stop token: {@link #endOfSequence} or another, such as an end-of-turn token. */
    public boolean ends(int token) {
        return ends.contains(token);
    }

    /** Returns the id of the padding token, or of EOS if there is none. */
    public int padding() {
        return padding.orElseGet(this::endOfSequence);
    }

    @Override
    public void close() {
        memory.clean();
    }

    /** Calls the library directly, because DJL's {@link Encoding} also copies each token's text, offsets and masks. */
    private int[] ids(String text, boolean special) {
        try {
            long encoding = TokenizersLibrary.LIB.encode(tokenizer.getHandle(), text, special);
            try {
                return narrowed(TokenizersLibrary.LIB.getTokenIds(encoding));
            } finally {
                TokenizersLibrary.LIB.deleteEncoding(encoding);
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private String unknown(String text, RuntimeException failure) {
        return text.codePoints()
                .mapToObj(Character::toString)
                .filter(character -> !isKnown(character))
                .findFirst()
                .map(character -> "character '%s' (U+%04X)".formatted(character, character.codePointAt(0)))
                .orElse(String.valueOf(failure.getMessage()));
    }

    private boolean isKnown(String character) {
        try {
            return ids(character, false).length > 0;
        } catch (RuntimeException e) {
            return false;
        }
    }

    private static HuggingFaceTokenizer load(String rules) {
        NativeTokenizers.load();
        try {
            return HuggingFaceTokenizer.newInstance(
                    new ByteArrayInputStream(rules.getBytes(StandardCharsets.UTF_8)), AS_IS);
        } catch (IOException | RuntimeException e) {
            throw RunException.input(
                    "Cannot read %s: %s",
                    RULES_FILE, String.valueOf(e.getMessage()).replaceAll("\\s+", " "));
        }
    }
}
