package org.waggle.common.recipe;

/** How tool definitions, calls and results are written into a conversation. */
public enum ToolFormat {
    /** By the model's chat template. */
    TEMPLATE,
    /** As JSON between {@code <tool_call>} tags, as Hermes and Qwen models write calls. */
    HERMES,
    /** As bare JSON with {@code name} and {@code parameters}, as Llama 3.1 writes calls. */
    LLAMA3_JSON,
    /**
     * Like {@link #TEMPLATE}, but episodes use {@link #HERMES} unless the template writes calls as Hermes' or Llama's
     * JSON.
     */
    TEMPLATE_JSON
}
