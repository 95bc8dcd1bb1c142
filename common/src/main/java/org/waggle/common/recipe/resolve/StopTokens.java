package org.waggle.common.recipe.resolve;

import java.util.Map;
import java.util.stream.Collectors;
import org.waggle.common.message.Term;
import org.waggle.common.recipe.yaml.YamlNode;
import org.waggle.common.recipe.yaml.YamlPath;

/**
 * Makes the token that ends a chat turn the default {@code eos-token} of a model that does not stop at it, as Qwen's
 * base models do not. Such a model would otherwise never learn to stop.
 */
record StopTokens(AutoValues recipe) {
    private static final String KEY = "eos-token";

    void adjust() {
        if (endsTurns()) {
            recipe.names("models").forEach(name -> adjust("models." + name));
        }
    }

    /** Documents end with the model's own EOS token, and TRL leaves the tokenizer as it is. */
    private boolean endsTurns() {
        YamlNode root = recipe.recipe();
        Map<String, String> roles = YamlPath.at(root, "task.columns").stream()
                .flatMap(columns -> YamlPath.children(columns).stream())
                .collect(Collectors.toMap(role -> role, role -> YamlPath.text(root, "task.columns." + role)));
        return !recipe.context().areDocuments(roles) && !hasType(root, "task.preprocessing", "trl");
    }

    private void adjust(String path) {
        if (recipe.node(path).orElse(null) instanceof YamlNode.Mapping model
                && model.values().get(KEY) instanceof YamlNode.Scalar old
                && !old.origin().isStated()
                && YamlPath.text(model, "chat-template").isEmpty()
                && hasType(model, "prompts", "chat")) {
            String key = path + "." + KEY;
            recipe.context()
                    .checkpoint(YamlPath.text(model, "path"))
                    .missingStop()
                    .get()
                    .ifPresent(token -> {
                        model.values().put(KEY, new YamlNode.Scalar(token, true, Term.AUTO_OF.of(key)));
                        recipe.context().decided(key, token, "it ends the chat template's turns");
                    });
        }
    }

    private static boolean hasType(YamlNode node, String path, String type) {
        return YamlPath.text(node, path + ".type").equals(type)
                || YamlPath.text(node, path).equals(type);
    }
}
