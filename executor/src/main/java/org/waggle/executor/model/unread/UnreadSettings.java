package org.waggle.executor.model.unread;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.waggle.common.failure.RunException;
import org.waggle.common.storage.Json;
import org.waggle.common.warning.Warning;
import org.waggle.common.warning.WarningKind;
import org.waggle.executor.prompt.ChatTemplate;
import org.waggle.executor.prompt.image.ImageProcessor;
import org.waggle.executor.text.tokenizer.Tokenizer;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/**
 * Reports the settings with which transformers would load another model or tokenizer than Waggle does.
 *
 * @param model the model's name in messages
 * @param files contents of the model's small files, by name
 */
record UnreadSettings(String model, Map<String, String> files) {
    private static final String AUTO_MAP = "auto_map";
    private static final String TEMPLATE = "chat_template";

    /** Phi-3 and Phi-4 are published with a copy of the code that transformers has since adopted. */
    private static final Pattern ADOPTED_CODE = Pattern.compile("(.*--)?modeling_phi3\\.Phi3\\w+");

    Stream<Warning> warnings() {
        JsonNode tokenizer = UntrustedJson.object(files, Tokenizer.CONFIG_FILE);
        return Stream.of(customCode(tokenizer), processorTemplate(tokenizer), splitting(tokenizer))
                .flatMap(Optional::stream);
    }

    private Optional<Warning> customCode(JsonNode tokenizer) {
        Stream<JsonNode> models = UntrustedJson.object(files, Tokenizer.MODEL_FILE).path(AUTO_MAP).properties().stream()
                .filter(entry -> entry.getKey().startsWith("AutoModel"))
                .map(Map.Entry::getValue);
        // A list of the slow and the fast class, which older files have directly under auto_map.
        JsonNode map = tokenizer.path(AUTO_MAP);
        List<String> classes = Stream.concat(models, Json.elements(map.isArray() ? map : map.path("AutoTokenizer")))
                .filter(JsonNode::isTextual)
                .map(JsonNode::textValue)
                .filter(ADOPTED_CODE.asMatchPredicate().negate())
                .distinct()
                .toList();
        return classes.isEmpty()
                ? Optional.empty()
                : Optional.of(WarningKind.CUSTOM_MODEL_CODE.of(
                        "the model %s names its own code in auto_map, which is not run: %s (Waggle reads the model as transformers does without trust_remote_code; compare its outputs with waggle logprobs)"
                                .formatted(model, String.join(", ", classes))));
    }

    private Optional<Warning> processorTemplate(JsonNode tokenizer) {
        // A multimodal model renders chats with images by it.
        if (!files.containsKey(ChatTemplate.PROCESSOR_FILE) || ImageProcessor.isDeclaredIn(files)) {
            return Optional.empty();
        }
        String used =
                files.getOrDefault(ChatTemplate.FILE, tokenizer.path(TEMPLATE).asText());
        return storedTemplate().strip().equals(used.strip())
                ? Optional.empty()
                : Optional.of(WarningKind.UNREAD_CHAT_TEMPLATE.of(
                        "the model %s has a chat template in %s that is not read, and its tokenizer has %s (to use it, save its text as %s; otherwise remove the file)"
                                .formatted(
                                        model,
                                        ChatTemplate.PROCESSOR_FILE,
                                        ChatTemplate.of(files).isPresent() ? "another" : "none",
                                        ChatTemplate.FILE)));
    }

    /** A damaged file counts as another template. It must not stop a model that does not need it. */
    private String storedTemplate() {
        try {
            return UntrustedJson.object(files, ChatTemplate.PROCESSOR_FILE)
                    .path(TEMPLATE)
                    .asText();
        } catch (RunException e) {
            return files.getOrDefault(ChatTemplate.PROCESSOR_FILE, "");
        }
    }

    private Optional<Warning> splitting(JsonNode tokenizer) {
        return tokenizer.path("split_special_tokens").asBoolean()
                ? Optional.of(WarningKind.SPECIAL_TOKENS_NOT_SPLIT.of(
                        "the model %s sets split_special_tokens in its %s, which Waggle ignores: a special token in a text stays one token, whereas transformers splits it, also in the chat template (remove the key to get the same tokens there)"
                                .formatted(model, Tokenizer.CONFIG_FILE)))
                : Optional.empty();
    }
}
