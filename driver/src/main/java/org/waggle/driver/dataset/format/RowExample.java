package org.waggle.driver.dataset.format;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.waggle.common.storage.CellJson;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.prompt.image.ImageMessages;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/** Separates the prompt of one row from its completions. Both are lists of messages; plain text is a single message. */
final class RowExample {
    private final RoleValues row;
    private final Completions completions;
    private List<JsonNode> prompt = List.of();
    private boolean isConversation;
    private boolean isContinuation;

    RowExample(RoleValues row) throws BadRow {
        this.row = row;
        this.completions = new Completions(row);
    }

    List<JsonNode> prompt() {
        return prompt;
    }

    boolean isConversation() {
        return isConversation;
    }

    /** Whether the completions continue the prompt in mid-sentence, so that no template may come between them. */
    boolean isContinuation() {
        return isContinuation;
    }

    /** Reads a text prompt. If the completions repeat the prompt with earlier turns before it, those turns are kept. */
    void readText(boolean hasTemplate, boolean mayBeBlank) throws BadRow {
        String column = row.column(RowTask.PROMPT);
        if (RowValues.present(row.json(), column).path(0).has(RowMessages.ROLE)) {
            throw new BadRow("column '%s' is a conversation (must be named by columns.messages)", column);
        }
        boolean isBlank = RowValues.isEmpty(row.value(RowTask.PROMPT))
                && (mayBeBlank || !row.text(RowTask.INPUT).isEmpty());
        String written = isBlank ? "" : RowValues.text(row.json(), column);
        String text = row.extracted(RowTask.PROMPT, written);
        prompt = List.of(RowMessages.message(RowMessages.USER, text));
        List<JsonNode> repeated = completions.removePrompt(written);
        List<JsonNode> turns =
                hasTemplate && row.has(RowTask.CHOSEN) && !row.has(RowTask.CHAT) ? HhRlhf.turns(text) : List.of();
        if (repeated.size() > 1
                || repeated.stream().anyMatch(ImageMessages::hasImage)
                || (hasTemplate
                        && !repeated.isEmpty()
                        && !RowMessages.lastText(repeated).equals(written.strip()))) {
            setConversation(repeated);
        } else if (!turns.isEmpty() && RowMessages.lastText(turns).isEmpty()) {
            setConversation(turns.subList(0, turns.size() - 1));
            completions.strip();
        }
    }

    /** Takes an answer that lists tool calls as the completion, unless a column supplies one. */
    void readAnswerAsCalls() throws BadRow {
        List<JsonNode> calls = CallMessages.calls(row.value(RowTask.ANSWER));
        if (!calls.isEmpty()) {
            completions.addFinalTurn(CallMessages.withCalls(RowMessages.message(RowMessages.ASSISTANT, ""), calls));
        }
    }

    /**
     * Reads a conversation; a final assistant turn is its completion.
     *
     * @param needsCompletion whether to cut off turns after the last assistant turn, which have no loss
     */
    void readConversation(boolean needsCompletion) throws BadRow {
        List<JsonNode> messages = Json.elements(RowMessages.of(row.json(), row.column(RowTask.MESSAGES)))
                .toList();
        boolean isChosen = completions.isFinalTurnChosen();
        boolean standsAlone = !row.has(RowTask.COMPLETION) && (isChosen || !row.has(RowTask.CHOSEN));
        int last = RowMessages.lastIndexOf(messages, RowMessages.ASSISTANT);
        boolean endsInCompletion = last == messages.size() - 1 || (standsAlone && needsCompletion && last > 0);
        if (endsInCompletion && last == 0) {
            throw new BadRow("the conversation has only an assistant message");
        }
        List<JsonNode> own = endsInCompletion ? messages.subList(0, last) : messages;
        List<JsonNode> repeated = completions.removePrompt(RowMessages.lastText(own));
        if (endsInCompletion) {
            if (!standsAlone && !completions.contain(messages.get(last)) && !RowMessages.endsWith(repeated, own)) {
                throw new BadRow(
                        "the conversation ends with the assistant (must end before the completion in another column; to train on the conversation alone, give task.columns only the role messages)");
            }
            completions.skipIfEmptyPair();
            completions.addFinalTurn(messages.get(last));
            if (isChosen && last == messages.size() - 1) {
                completions.chooseFinalTurn(messages.get(last));
            }
        }
        setConversation(merged(own, repeated));
    }

    /** Reads a conversation that ends in a prefill: a partial assistant message that the completion continues. */
    void readPrefilled() throws BadRow {
        setConversation(Json.elements(RowMessages.of(row.json(), row.column(RowTask.MESSAGES)))
                .toList());
    }

    private static List<JsonNode> merged(List<JsonNode> own, List<JsonNode> repeated) throws BadRow {
        if (RowMessages.endsWith(own, repeated)) {
            return own;
        }
        List<JsonNode> missing = own.stream()
                .filter(message -> repeated.stream().noneMatch(other -> RowMessages.areEqual(message, other)))
                .toList();
        if (!missing.stream().allMatch(message -> RowMessages.is(message, RowMessages.SYSTEM))) {
            throw new BadRow("the completions start with a different conversation than the prompt");
        }
        return Stream.concat(missing.stream(), repeated.stream()).toList();
    }

    /** Reads a preference pair whose prompt is the common prefix of the chosen and rejected completions. */
    void readImplicit(boolean hasTemplate) throws BadRow {
        if (ImplicitPrompt.areTexts(row) && !(hasTemplate && completions.parseTranscripts())) {
            refuseNestedConversations();
            ImplicitPrompt shared =
                    ImplicitPrompt.of(row.json(), row.column(RowTask.CHOSEN), row.column(RowTask.REJECTED));
            prompt = List.of(RowMessages.message(RowMessages.USER, shared.text()));
            completions.setPair(shared.chosen(), shared.rejected());
            isContinuation = true;
            return;
        }
        setConversation(completions.removeSharedPrompt());
    }

    /** Rejects a pair of JSON objects that hold conversations, which would otherwise be split in mid-JSON. */
    private void refuseNestedConversations() throws BadRow {
        JsonNode side = CellJson.parsed(row.value(RowTask.CHOSEN));
        String chosen = row.column(RowTask.CHOSEN);
        for (String key : RowValues.names(side)) {
            if (RowMessages.isConversation(side.path(key))) {
                throw new BadRow(
                        "column '%1$s' is JSON with a conversation inside (set task.columns to"
                                + " {chosen: %1$s.%3$s, rejected: %2$s.%3$s%4$s})",
                        chosen,
                        row.column(RowTask.REJECTED),
                        key,
                        side.hasNonNull(RowTask.TOOLS) ? ", tools: " + chosen + ".tools" : "");
            }
        }
    }

    private void setConversation(List<JsonNode> messages) {
        prompt = messages;
        isConversation = true;
    }

    void storeCompletions(Map<String, String> extra) throws BadRow {
        completions.store(extra);
        if (isContinuation) {
            extra.put(ReservedExtra.TRAINED, ReservedExtra.CONTINUATION);
        }
    }
}
