package org.waggle.remote.mcp;

import io.modelcontextprotocol.spec.McpSchema;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.waggle.common.storage.Json;

/** The result of a tool call as the text that the policy reads. */
record ToolResult(String text, boolean isError) {
    /** Joins the content blocks, or else writes the structured content as JSON. */
    static ToolResult of(McpSchema.CallToolResult result) {
        List<McpSchema.Content> blocks = Objects.requireNonNullElse(result.content(), List.of());
        String text = blocks.isEmpty() && result.structuredContent() != null
                ? Json.line(result.structuredContent())
                : blocks.stream().map(ToolResult::text).collect(Collectors.joining("\n"));
        return new ToolResult(text, Boolean.TRUE.equals(result.isError()));
    }

    private static String text(McpSchema.Content block) {
        if (block instanceof McpSchema.TextContent text) {
            return text.text();
        }
        if (block instanceof McpSchema.ResourceLink link) {
            return link.uri();
        }
        if (block instanceof McpSchema.EmbeddedResource embedded
                && embedded.resource() instanceof McpSchema.TextResourceContents resource) {
            return resource.text();
        }
        return "[%s omitted]".formatted(block.type());
    }
}
