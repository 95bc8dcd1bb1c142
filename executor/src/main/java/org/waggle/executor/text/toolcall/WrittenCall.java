package org.waggle.executor.text.toolcall;

import org.waggle.common.data.ToolCall;

/**
 * A tool call with the id that the model gave it.
 *
 * @param id empty if it has none; only Mistral's models write one
 */
public record WrittenCall(ToolCall call, String id) {}
