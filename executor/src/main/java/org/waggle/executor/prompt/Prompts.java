package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.EncoderInput;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.text.tokenizer.EncodedTexts;
import org.waggle.executor.text.tokenizer.EncoderFormat;
import org.waggle.executor.text.tokenizer.LengthLimit;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.Passage;
import org.waggle.executor.text.tokenizer.ReservedExtra;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/** Formats and tokenizes problems for a model. Every prompt is built here. */
public final class Prompts {
    /** The date given to chat templates, fixed for reproducibility. It is the fallback of Llama 3.2's template. */
    public static final Clock DAY = Clock.fixed(Instant.parse("2024-07-26T00:00:00Z"), ZoneOffset.UTC);

    /** Key in {@link Problem#extra} for the completion's messages as JSON, if they hold more than text. */
    public static final String REPLY = ReservedExtra.REPLY;

    private static final String GENERATION = "add_generation_prompt";

    private final Tokenizer tokenizer;
    private final Optional<ChatTemplate> template;
    private final ImageProcessor processor;
    private final PromptRecipe recipe;
    private final Optional<PromptRecipe.Chat> settings;
    private final Map<String, JsonNode> variables = new TreeMap<>();
    private final Clock clock;
    private final Reader reader;

    /** How a model reads a completion. Only one that generates gets it as its {@link LastTurn}. */
    private record Reader(Optional<Pooling> pooling, Optional<EncoderFormat> encoder, boolean generates) {}

    /**
     * Creates a prompt formatter for text, with the date {@link #DAY}.
     *
     * @param template the model's chat template, if it has one
     * @param recipe how plain-text prompts are formatted
     * @throws RunException if the recipe requires chat formatting and the model has no template
     */
    public Prompts(Tokenizer tokenizer, Optional<ChatTemplate> template, PromptRecipe recipe) {
        this(
                tokenizer,
                template,
                ImageProcessor.NONE,
                recipe,
                DAY,
                new Reader(Optional.empty(), Optional.empty(), true));
    }

    private Prompts(
            Tokenizer tokenizer,
            Optional<ChatTemplate> template,
            ImageProcessor processor,
            PromptRecipe recipe,
            Clock clock,
            Reader reader) {
        this.reader = reader;
        this.recipe = recipe;
        this.clock = clock;
        this.tokenizer = tokenizer;
        this.template = template;
        this.processor = processor;
        this.settings = recipe instanceof PromptRecipe.Chat chat ? Optional.of(chat) : Optional.empty();
        settings.ifPresent(chat -> {
            template();
            chat.variables().forEach((name, json) -> variables.put(name, UntrustedJson.tree(json, "variable " + name)));
        });
    }

    /** Returns a copy for a model that may read images. */
    public Prompts with(ImageProcessor other) {
        return new Prompts(tokenizer, template, other, recipe, clock, reader);
    }

    /** Returns a copy that uses the current date, for user queries rather than training. */
    public Prompts today() {
        Clock now = Clock.system(ZoneId.systemDefault());
        return new Prompts(tokenizer, template, processor, recipe, now, reader);
    }

    /**
     * Returns a formatter for a reward model, which reads a prompt and its completion as one text and scores it at the
     * end.
     */
    public Prompts pooled(Pooling rule) {
        return scoring(Optional.of(rule), Optional.empty());
    }

    /** Returns a formatter for a reward model that scores a reply's last token, as the template renders the reply. */
    public Prompts scoring() {
        return scoring(Optional.empty(), Optional.empty());
    }

    private Prompts scoring(Optional<Pooling> pooling, Optional<EncoderFormat> encoder) {
        return new Prompts(tokenizer, template, processor, recipe, clock, new Reader(pooling, encoder, false));
    }

    boolean generates() {
        return reader.generates();
    }

    /** Returns a formatter for an encoder, which reads a conversation as a {@link Transcript}. */
    public Prompts encoded(EncoderFormat format) {
        return scoring(Optional.empty(), Optional.of(format));
    }

    /** Whether the model is an encoder, which scores a whole input but not its individual reasoning steps. */
    public boolean isEncoder() {
        return reader.encoder().isPresent();
    }

    /** Whether the model can read images. */
    public boolean readsImages() {
        return processor.isPresent();
    }

    /** Returns how the model reads images, if it does. */
    public ImageProcessor processor() {
        return processor;
    }

    PromptImages images(Problem problem) {
        return new PromptImages(processor, problem);
    }

    /** The model's tokenizer. */
    public Tokenizer tokenizer() {
        return tokenizer;
    }

    boolean hasTemplate() {
        return template.isPresent();
    }

    /** Returns the model's chat template, or throws if it has none. */
    public ChatTemplate template() {
        return template.orElseThrow(() -> RunException.input(
                "Cannot render a chat: the model has no chat template, neither in %s nor in %s (use plain prompts)",
                ChatTemplate.FILE, Tokenizer.CONFIG_FILE));
    }

    /** Returns the token ids of a problem's formatted prompt, [prompt tokens]. Its images have negative ids. */
    public int[] tokens(Problem problem) {
        if (isEncoder()) {
            return reply(problem, "").get(0).tokens();
        }
        PromptImages images = images(problem);
        String text = images.expanded(images.counted(escapedText(problem)));
        int[] ids = images.inPrompt(isChat(problem) ? Continuation.encode(tokenizer, text) : standalone(text));
        return LengthLimit.of(problem).map(limit -> limit.cutPrompt(ids)).orElse(ids);
    }

    private int[] standalone(String text) {
        return tokenizer.specialTokens().withOneBos(tokenizer.encodeSequence(text));
    }

    /** Splits a token sequence into the input passages of a reward model; empty for a language model. */
    public Optional<List<Passage>> scored(MaskedTokens sequence) {
        int[] ids = sequence.ids();
        return reader.encoder()
                .map(format -> format.passages(new EncodedTexts(ids, new int[ids.length], new int[ids.length])))
                .or(() ->
                        reader.pooling().map(rule -> rule.passages(Arrays.copyOf(ids, sequence.firstTrained()), ids)));
    }

    /** Returns a problem's formatted prompt as text, with one placeholder for each image. */
    public String text(Problem problem) {
        return Escapes.removed(escapedText(problem));
    }

    private String escapedText(Problem problem) {
        return isChat(problem) ? Prefill.rendered(chat(problem), this::render) : problem.prompt();
    }

    /** Tokenizes a prompt and its completion into passages (token spans). Only the completion is trained. */
    public List<Passage> reply(Problem problem, String text) {
        if (isEncoder()) {
            EncoderFormat format = reader.encoder().orElseThrow();
            return format.passages(EncoderTexts.of(this, format.input(), problem, text));
        }
        if (reader.pooling().isPresent()) {
            return reader.pooling().get().passages(tokens(problem), whole(problem, text));
        }
        if (!isChat(problem) || Prefill.isIn(problem.chat())) {
            return plain(problem, text);
        }
        ArrayNode completion = ChatJson.completion(problem, text);
        ObjectNode chat = chat(problem, completion);
        int first = chat.path(Chats.MESSAGES).size() - completion.size();
        return trained(problem, chat, message -> message >= first);
    }

    /**
     * Returns an SFT example as passages: every assistant turn is trained, unless its weight is 0 or
     * {@link ReservedExtra#TRAINED} excludes it.
     *
     * @throws RunException if no turn is left
     */
    public List<Passage> conversation(Problem problem, String text) {
        if (reader.pooling().isPresent() || isEncoder()) {
            return reply(problem, text);
        }
        if (trains(problem, ReservedExtra.WHOLE_TEXT)) {
            int[] document = EndOfText.afterTrained(tokenizer, tokens(problem));
            return List.of(
                    new Passage(Arrays.copyOf(document, 1), false),
                    new Passage(Arrays.copyOfRange(document, 1, document.length), true));
        }
        if (!isChat(problem) || Prefill.isIn(problem.chat())) {
            return plain(problem, text);
        }
        ArrayNode completion = ChatJson.completion(problem, text);
        ObjectNode chat = chat(problem, completion);
        return trained(problem, chat, Turns.trained(problem, chat.path(Chats.MESSAGES), completion));
    }

    /** Tokenizes as TRL's RewardTrainer does: the rendered conversation, or the joined text with EOS. */
    int[] whole(Problem problem, String text) {
        PromptImages images = images(problem);
        if (!isChat(problem)) {
            return images.in(EndOfText.after(tokenizer, standalone(images.expanded(problem.prompt() + text))));
        }
        ObjectNode chat = chat(problem, ChatJson.completion(problem, text)).put(GENERATION, false);
        return images.in(Continuation.encode(tokenizer, images.expanded(render(chat))));
    }

    private List<Passage> trained(Problem problem, ObjectNode chat, IntPredicate messages) {
        PromptImages images = images(problem);
        Function<ObjectNode, String> asTrained = messages.test(
                        chat.path(Chats.MESSAGES).size() - 1)
                ? LastTurn.of(this, problem, chat).map(LastTurn::template).orElse(this::render)
                : this::render;
        List<Passage> passages = new Turns(tokenizer, asTrained.andThen(images::expanded), chat).passages(messages);
        if (passages.isEmpty()) {
            throw RunException.input(
                    "Cannot train on the conversation: it has no assistant turn with a weight above 0");
        }
        return images.in(passages);
    }

    /**
     * Validates a problem's conversation, its images and the completions stored with it.
     *
     * @throws RunException if a weight or tool call is malformed, or the chat template omits a tool call, a result or
     *     the messages of a nonstandard role; or if an image is damaged, the model reads none, or the images and their
     *     placeholders differ in number
     */
    public void validate(Problem problem) {
        PromptImages images = images(problem);
        new StoredChats(this, problem).validate();
        images.validate(() -> text(problem));
    }

    /** Describes the parts of a valid problem that the chat template omits, each with a remedy. */
    public List<String> omitted(Problem problem) {
        return new StoredChats(this, problem).omitted();
    }

    /** As {@link #omitted}, once a completion follows the prompt: in TRL's tokens, that may drop the system message. */
    public List<String> omittedWhenCompleted(Problem problem) {
        return new StoredChats(this, problem).omittedWhenCompleted();
    }

    private List<Passage> plain(Problem problem, String text) {
        int[] completion = new ForcedText(this).opening(problem, text);
        return List.of(
                new Passage(tokens(problem), false), new Passage(EndOfText.afterTrained(tokenizer, completion), true));
    }

    private static boolean trains(Problem problem, String part) {
        return part.equals(problem.extra().get(ReservedExtra.TRAINED));
    }

    static boolean isRaw(Problem problem) {
        return trains(problem, ReservedExtra.WHOLE_TEXT)
                || trains(problem, ReservedExtra.CONTINUATION)
                || trains(problem, ReservedExtra.VERBATIM);
    }

    boolean isChat(Problem problem) {
        boolean becomesMessage = settings.isPresent() || lacksPlaceholders(problem);
        return !isRaw(problem) && (!problem.chat().isEmpty() || (becomesMessage && !isRendered(problem)));
    }

    /** Only the chat template knows where the images of such a text go, unless it has rendered it already. */
    private boolean lacksPlaceholders(Problem problem) {
        return ProblemImages.any(problem)
                && !problem.prompt().contains(processor.vision().placeholder())
                && template.isPresent()
                && !template().markers().isRendered(problem.prompt());
    }

    /** Whether a text prompt is the output of this model's chat template, which must not be applied twice. */
    boolean isRendered(Problem problem) {
        return settings.isPresent()
                && problem.chat().isEmpty()
                && template().markers().isRendered(problem.prompt());
    }

    /** Whether the model has a system message of its own. */
    public boolean hasSystemMessage() {
        return settings.filter(PromptRecipe::hasSystemMessage).isPresent();
    }

    boolean usesTemplate(Problem problem) {
        return isChat(problem) && !usesTranscript();
    }

    /**
     * Returns whether the model is an encoder that reads a plain transcript instead of using a chat template. A
     * template yields one text, so it can apply only to joined input.
     */
    private boolean usesTranscript() {
        return reader.encoder()
                .filter(format -> settings.isEmpty() || format.input() != EncoderInput.JOINED)
                .isPresent();
    }

    String render(ObjectNode chat) {
        return usesTranscript() ? Transcript.ofChat(chat) : render(chat, clock);
    }

    String render(ObjectNode chat, Clock date) {
        boolean rewritesTools = ToolDialect.appliesTo(chat, toolFormat(), template(chat));
        return template(chat).text(rewritesTools ? dialect(chat).rewrite().apply(chat) : chat, date);
    }

    ChatTemplate template(ObjectNode chat) {
        return PromptImages.areIn(chat) ? template().forImages() : template();
    }

    /** Returns the format of tool definitions and tool calls in an episode. */
    ToolDialect dialect(ObjectNode chat) {
        return template(chat).dialect(toolFormat());
    }

    private ToolFormat toolFormat() {
        return settings.map(PromptRecipe.Chat::toolFormat).orElse(ToolFormat.TEMPLATE);
    }

    /** Returns the template input for a problem's prompt, without a completion. */
    ObjectNode chat(Problem problem) {
        return chat(problem, JsonNodeFactory.instance.arrayNode());
    }

    /**
     * Returns the template input. Its messages have {@link Escapes}, so {@link Continuation} must tokenize its text.
     */
    ObjectNode chat(Problem problem, ArrayNode completion) {
        ObjectNode chat =
                problem.chat().isEmpty() ? ChatJson.userChat(problem.prompt()) : ChatJson.parsed(problem.chat());
        PromptImages.placed(withSettings(chat), processor, problem)
                .withArray(Chats.MESSAGES)
                .addAll(completion);
        if (usesTranscript()) {
            return chat;
        }
        boolean isVerbatim = problem.extra().containsKey(ReservedExtra.UNESCAPED);
        if (!isVerbatim) {
            MergedArguments.separate(chat);
        }
        ObjectNode normal = OpenAiToolCalls.normalize(HarmonyChat.withAnalysis(chat, tokenizer), this::render);
        return isVerbatim ? normal : new TurnTokens(tokenizer, template(normal).markers()).escape(normal);
    }

    /** Adds the recipe's system message and template variables to a chat that lacks them, in place. */
    ObjectNode withSettings(ObjectNode chat) {
        Instruction.of(recipe, chat).ifPresent(instruction -> instruction.addTo(chat));
        variables.forEach(chat::putIfAbsent);
        chat.putIfAbsent(GENERATION, chat.booleanNode(true));
        return chat;
    }
}
