package org.waggle.common.recipe;

import java.io.Serializable;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.waggle.common.data.Default;
import org.waggle.common.data.Doc;
import org.waggle.common.data.Shorthand;
import org.waggle.common.failure.Check;

/** The format in which a model receives text prompts. Conversations are always passed as chats. */
public sealed interface PromptRecipe extends Serializable {
    /** Returns whether the model has a system message of its own. */
    default boolean hasSystemMessage() {
        return this instanceof Chat chat && !chat.system().isEmpty();
    }

    @Doc("Passes prompts as plain text, after the BOS token if the tokenizer has one.")
    record Plain() implements PromptRecipe {}

    @Doc("Applies the model's chat template. A text prompt becomes a user message.")
    record Chat(
            @Shorthand @Default("\"\"") @Doc("System message for conversations without one; empty for none.")
            String system,

            @Default("{}")
            @Doc("Chat template arguments (chat_template_kwargs) as JSON values, such as enable_thinking: \"false\".")
            Map<String, String> variables,

            @Default("template")
            @Doc("How tool definitions, calls and results are rendered: by the chat template, or as message text"
                    + " for a template without tool support.")
            ToolFormat toolFormat,

            @Default("false")
            @Doc("Whether system also opens a conversation's own system message, unless that contains it. A new run"
                    + " that states system turns this on if its rows have such messages, or it has an environment.")
            boolean joinsSystem)
            implements PromptRecipe {
        /** Copies the variables in the order of their names. */
        public Chat {
            variables = Collections.unmodifiableMap(new TreeMap<>(variables));
        }

        /** Creates a chat format whose system message is only for conversations without one. */
        public Chat(String system, Map<String, String> variables, ToolFormat toolFormat) {
            this(system, variables, toolFormat, false);
        }

        /** Creates a chat format in which the model's chat template formats tools. */
        public Chat(String system, Map<String, String> variables) {
            this(system, variables, ToolFormat.TEMPLATE);
        }
    }

    /**
     * Classifier-free guidance (arXiv:2207.12598). It combines the predictions for the prompt and the negative prompt
     * as negative + scale × (prompt - negative).
     */
    @Doc("Classifier-free guidance for a text-to-image model. With plain prompts, the pipeline's default scale"
            + " applies.")
    record Guided(
            @Doc("Guidance scale. As in diffusers, 1 or less disables guidance and the negative prompt.")
            double scale,

            @Default("''") @Doc("The prompt to guide away from.")
            String negativePrompt)
            implements PromptRecipe {
        public Guided {
            Check.that(Double.isFinite(scale), "scale", scale, "must be finite");
        }
    }
}
