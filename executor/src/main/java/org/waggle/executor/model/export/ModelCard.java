package org.waggle.executor.model.export;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.stream.Collectors;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.executor.model.export.ModelExport.Contents;
import org.waggle.executor.model.peft.AdapterConfig;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.UntrustedJson;

/** An export's card, which says how to prompt the model. It has settings and column names, but no rows or paths. */
record ModelCard(ServingFiles export) {
    static final String FILE = "README.md";

    private static final String HEADER = """
            ---
            %slibrary_name: %s
            pipeline_tag: %s
            tags: [waggle]
            ---

            # Model card

            %s
            """;

    private static final String REQUEST = """

            ## Prompting

            %s

            This request to an OpenAI-compatible server gives the greedy answer. Replace each name in braces by its text.

            ```json
            %s
            ```
            """;

    private static final String STOP = """

            In transformers, load `config = GenerationConfig.from_pretrained(folder)`. Pass `generation_config=config`,
            `stop_strings=config.stop` and `tokenizer=tokenizer` to `generate`, and cut the answer before the stop string.
            """;

    String text() {
        boolean isAdapter = export.contents() != Contents.MERGED;
        boolean scores = export.model().isClassifier();
        String header = HEADER.formatted(
                base(),
                isAdapter ? "peft" : "transformers",
                scores ? "text-classification" : "text-generation",
                isAdapter
                        ? "A LoRA adapter, exported by Waggle. Load it with PEFT's `%s`.".formatted(export.peftClass())
                        : "A model in Hugging Face format, exported by Waggle.");
        if (scores) {
            return header + "\n## Input\n\n" + scoredInput() + "\n";
        }
        return header
                + REQUEST.formatted(format(), request().toPrettyString())
                + (export.stop().isEmpty() ? "" : STOP)
                + export.remarks().stream()
                        .map(remark -> "\nNote: " + remark.replace("README.md", "the request") + ".\n")
                        .collect(Collectors.joining());
    }

    /** Only a base from the Hub has a revision. */
    private String base() {
        JsonNode adapter = UntrustedJson.object(export.model().files(), AdapterConfig.FILE);
        return adapter.hasNonNull("revision") ? "base_model: " + adapter.path("base_model_name_or_path") + "\n" : "";
    }

    private String scoredInput() {
        if (export.takesMessages()) {
            return "The model scores a conversation that ends with the completion. " + format();
        }
        return export.model().isEncoder()
                ? "The model scores a prompt and its completion as plain text."
                : "The model scores a prompt, its completion and the EOS token as one plain text.";
    }

    private String format() {
        if (!export.takesMessages()) {
            return "The model continues plain text, and has no chat template.";
        }
        if (export.prompts().isPlain()) {
            return "The model was trained on plain text, so its chat template passes a user's message on as it is.";
        }
        PromptRecipe.Chat chat = export.chat();
        return "Use the chat template in this folder."
                + (chat.system().isEmpty()
                        ? ""
                        : " It adds this system message of training, %s:\n\n```json\n%s\n```"
                                .formatted(
                                        chat.joinsSystem() ? "before any that you send" : "unless you send one",
                                        new TextNode(chat.system())));
    }

    private ObjectNode request() {
        ObjectNode request = JsonNodeFactory.instance.objectNode();
        UserMessage message = new UserMessage(export.columns());
        if (export.takesMessages()) {
            ArrayNode messages = request.putArray("messages");
            if (export.columns().containsKey(RowTask.SYSTEM)) {
                messages.addObject().put("role", "system").put("content", message.pattern(RowTask.SYSTEM));
            }
            messages.addObject().put("role", "user").put("content", message.pattern());
        } else {
            request.put("prompt", message.pattern());
        }
        request.put("temperature", 0);
        export.limits().ifPresent(limits -> request.put("max_tokens", limits.maxTokens()));
        export.stop().forEach(stop -> request.withArray("stop").add(stop));
        export.variables()
                .forEach((name, json) -> request.withObject("/chat_template_kwargs")
                        .set(name, UntrustedJson.tree(json, "variable " + name)));
        return request;
    }
}
