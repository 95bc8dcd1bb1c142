package org.waggle.executor.text.toolcall;

import java.util.List;
import org.waggle.common.data.ToolCall;

/**
 * A span of a turn that holds tool calls.
 *
 * @param calls well-formed calls, or a single malformed one; empty if the span turned out to be ordinary text
 * @param end index after the span
 */
public record CallBlock(List<WrittenCall> calls, int end) {
    static CallBlock of(String name, String arguments, int end) {
        return new CallBlock(List.of(new WrittenCall(new ToolCall(name, arguments), "")), end);
    }

    static CallBlock malformed(String error, int end) {
        return new CallBlock(List.of(new WrittenCall(ToolCall.malformed(error), "")), end);
    }

    static CallBlock text(int end) {
        return new CallBlock(List.of(), end);
    }

    boolean isWellFormed() {
        return !calls.isEmpty() && calls.get(0).call().error().isEmpty();
    }
}
