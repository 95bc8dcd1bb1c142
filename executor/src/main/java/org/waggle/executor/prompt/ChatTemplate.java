package org.waggle.executor.prompt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Clock;
import java.time.ZoneId;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.episode.Chats;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.ToolFormat;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.jinja.Template;
import org.waggle.executor.text.tokenizer.DeclaredTokens;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * A model's chat template, from {@code chat_template.jinja} or {@code chat_template} in {@code tokenizer_config.json},
 * rendered as in transformers. A multimodal model's processor may have a template of its own, for chats with images.
 * Thread-safe.
 */
public final class ChatTemplate {
    /** Name of the standalone template file. */
    public static final String FILE = "chat_template.jinja";

    /** Name of the older template file of transformers' processors, which tokenizers do not read. */
    public static final String PROCESSOR_FILE = "chat_template.json";

    /** Folder of additional named templates. */
    public static final String ADDITIONAL_FOLDER = "additional_chat_templates/";

    /** Extension of template files. */
    public static final String SUFFIX = ".jinja";

    private static final String KEY = "chat_template";
    private static final String DEFAULT = "default";
    private static final String TOOLS = "tools";
    private static final String FOR_TOOLS = "tool_use";

    /** Matches a test of whether a variable is defined, which marks it as optional. */
    private static final Pattern OPTIONAL = Pattern.compile("\\b(\\w{1,64}+) is (?:not )?(?:un)?defined");

    private volatile @Nullable TurnMarkers markers;
    private final Map<String, String> sources;
    private final Map<String, Template> templates;
    private final ObjectNode defaults;
    private final Map<ToolFormat, ToolDialect> dialects = new ConcurrentHashMap<>();
    private final Map<String, String> files;
    private volatile @Nullable Boolean wrapsStrings;
    private volatile @Nullable ChatTemplate forImages;

    private ChatTemplate(Map<String, String> sources, Map<String, Template> templates, Map<String, String> files) {
        this.sources = sources;
        this.templates = templates;
        this.defaults = defaults(files);
        this.files = files;
    }

    /**
     * Loads a model's chat template; empty if it has none.
     *
     * @param files contents of the model's tokenizer and config files, by name
     * @throws RunException if the template cannot be parsed
     */
    public static Optional<ChatTemplate> of(Map<String, String> files) {
        JsonNode configured = UntrustedJson.object(files, Tokenizer.CONFIG_FILE).path(KEY);
        Map<String, String> sources = new TreeMap<>();
        String file = files.get(FILE);
        if (file != null) {
            sources.put(DEFAULT, file);
        } else if (configured.isTextual()) {
            sources.put(DEFAULT, configured.textValue());
        } else {
            configured.forEach(named -> sources.put(
                    named.path("name").asText(), named.path("template").asText()));
        }
        if (sources.isEmpty() && ImageProcessor.isDeclaredIn(files)) {
            ofProcessor(files).ifPresent(source -> sources.put(DEFAULT, source));
        }
        Map<String, Template> templates = new ConcurrentHashMap<>();
        sources.forEach((name, source) -> templates.put(name, Template.of(source)));
        // Additional templates are parsed lazily, since they may never be used.
        files.forEach((name, text) -> {
            if (name.startsWith(ADDITIONAL_FOLDER) && name.endsWith(SUFFIX)) {
                sources.putIfAbsent(name.substring(ADDITIONAL_FOLDER.length(), name.length() - SUFFIX.length()), text);
            }
        });
        return sources.isEmpty() ? Optional.empty() : Optional.of(new ChatTemplate(sources, templates, files));
    }

    /** Returns the template that transformers' processors prefer to {@link #FILE}, if there is one. */
    private static Optional<String> ofProcessor(Map<String, String> files) {
        return Stream.of(ImageProcessor.FILE, PROCESSOR_FILE)
                .map(name -> UntrustedJson.object(files, name).path(KEY))
                .filter(JsonNode::isTextual)
                .map(JsonNode::textValue)
                .findFirst();
    }

    /** Returns the template for chats with images: the processor's, which gets all content as parts, as in TRL. */
    ChatTemplate forImages() {
        ChatTemplate known = forImages;
        if (known == null) {
            known = new ChatTemplate(
                    ofProcessor(files).map(source -> Map.of(DEFAULT, source)).orElse(sources),
                    new ConcurrentHashMap<>(),
                    files);
            known.wrapsStrings = true;
            forImages = known;
        }
        return known;
    }

    /** Some templates of multimodal models iterate over any content, and so would silently drop a string. */
    private boolean wrapsStrings() {
        Boolean known = wrapsStrings;
        if (known == null) {
            known = ImageProcessor.isDeclaredIn(files)
                    && ContentParts.areNeededBy(messages -> rendered(defaults.objectNode(), messages, Prompts.DAY));
            wrapsStrings = known;
        }
        return known;
    }

    /** Returns whether a template has a word as a string literal. */
    boolean quotes(String word) {
        return sources.values().stream()
                .anyMatch(source -> source.contains("'" + word + "'") || source.contains('"' + word + '"'));
    }

    /** Returns whether a template's source has a text anywhere. */
    boolean mentions(String text) {
        return sources.values().stream().anyMatch(source -> source.contains(text));
    }

    /** Returns the names of the templates' optional variables. */
    Set<String> optional() {
        return sources.values().stream()
                .flatMap(source -> OPTIONAL.matcher(source).results())
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /**
     * Returns how tool definitions and calls are written for this template under the recipe's tool format. The result
     * is cached.
     */
    ToolDialect dialect(ToolFormat format) {
        return dialects.computeIfAbsent(format, any -> ToolDialect.of(format, this::text));
    }

    TurnMarkers markers() {
        TurnMarkers known = markers;
        if (known == null) {
            known = TurnMarkers.of(
                    chat -> text(chat, Prompts.DAY), defaults.path("bos_token").asText());
            markers = known;
        }
        return known;
    }

    /** Renders a chat with the current date, as transformers does. */
    public String text(ObjectNode chat) {
        return text(chat, Clock.system(ZoneId.systemDefault()));
    }

    /**
     * Renders a chat.
     *
     * @param chat {@code messages} and any other template variables, such as {@code tools} or
     *     {@code add_generation_prompt}
     * @param clock supplies the date to templates that print it
     * @throws RunException if the messages are missing, or the template rejects them
     */
    public String text(ObjectNode chat, Clock clock) {
        ArrayNode messages = Messages.rendered(chat.path(Chats.MESSAGES));
        return rendered(chat, wrapsStrings() ? ContentParts.wrap(messages) : messages, clock);
    }

    private String rendered(ObjectNode chat, ArrayNode messages, Clock clock) {
        ObjectNode variables = defaults.deepCopy();
        variables.setAll(chat);
        variables.set(Chats.MESSAGES, messages);
        Template template = template(chat);
        try {
            return template.render(variables, clock);
        } catch (RunException e) {
            throw Messages.firstWithoutText(chat.path(Chats.MESSAGES))
                    .map(message -> RunException.input(
                            "%s, perhaps because %s instead of text", String.valueOf(e.getMessage()), message))
                    .orElse(e);
        }
    }

    private Template template(ObjectNode chat) {
        String name = chat.hasNonNull(TOOLS) && sources.containsKey(FOR_TOOLS) ? FOR_TOOLS : DEFAULT;
        @Nullable String source = sources.get(name);
        if (source == null) {
            throw RunException.input(
                    "Cannot render a chat: the model's chat templates are %s (one must be named %s)",
                    sources.keySet(), DEFAULT);
        }
        return templates.computeIfAbsent(name, unread -> Template.of(source));
    }

    /** Returns the variables that transformers passes to every template. */
    private static ObjectNode defaults(Map<String, String> files) {
        ObjectNode defaults = JsonNodeFactory.instance.objectNode();
        DeclaredTokens.of(files).named().forEach(defaults::put);
        defaults.putNull(TOOLS).putNull("documents").put("add_generation_prompt", false);
        return defaults;
    }
}
