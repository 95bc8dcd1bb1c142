package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.waggle.common.data.Problem;
import org.waggle.common.episode.Chats;
import org.waggle.common.storage.Json;
import org.waggle.driver.dataset.format.TrlRow;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.executor.engine.ImageIds;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.TrlTokens;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.text.tokenizer.MaskedTokens;

/**
 * Converts rows to problems under {@link Preprocessing.Trl}.
 *
 * @param settings the column of each role
 * @param rules which tokens are trained
 * @param required whether rows are SFT examples, pairs or prompts
 */
public record TrlReader(RowTask settings, Preprocessing.Trl rules, RequiredColumns required) {

    private static final int IGNORED_LABEL = -100;

    /** The role of the tokens that a script's collator made of a row with images. Its labels refer to them. */
    private static final String COLLATED = "collated_tokens";

    /** How many tokens a message shows of each side of a difference. */
    private static final int SHOWN_TOKENS = 6;

    /** Returns the problem of a row, without tokens. */
    public Problem problem(JsonNode json) throws BadRow {
        return row(json).problem(settings, json);
    }

    private TrlRow row(JsonNode json) throws BadRow {
        if (required.pair()) {
            return TrlRow.ofPair(settings, json);
        }
        return required.reply() ? TrlRow.ofExample(settings, json) : TrlRow.ofPrompt(settings, json);
    }

    /**
     * Returns the sequences that a row trains on, before truncation; empty for a prompt.
     *
     * @throws org.waggle.common.failure.RunException if the tokenizer or chat template cannot represent the row
     */
    public List<MaskedTokens> sequences(JsonNode json, Prompts prompts) throws BadRow {
        TrlRow row = row(json);
        if (!json.has(RowImages.COLUMN)) {
            return sequences(json, row, new TrlTokens(prompts, row.variables()));
        }
        if (row.isTokenized()) {
            throw new BadRow("it has images beside token ids (pass the messages from before tokenization)");
        }
        Problem problem = new RowImages(json).addedTo(row.problem(settings, json));
        JsonNode prompt = problem.chat().isEmpty()
                ? row.prompt()
                : Chats.tree(problem.chat()).path(Chats.MESSAGES);
        return sequences(
                json,
                new TrlRow(prompt, row.completions(), row.variables()),
                new TrlTokens(prompts, row.variables(), problem));
    }

    private List<MaskedTokens> sequences(JsonNode json, TrlRow row, TrlTokens tokens) throws BadRow {
        if (required.pair()) {
            return pair(json, row, tokens);
        }
        JsonNode completion = row.completions().get(RowTask.COMPLETION);
        if (completion == null) {
            return List.of();
        }
        if (row.isTokenized()) {
            return List.of(attended(json, tokenized(json)));
        }
        if (has(COLLATED)) {
            return List.of(collated(json, tokens.whole(row.prompt(), completion), tokens.prompts()));
        }
        List<MaskedTokens> example = List.of(
                rules.assistantOnlyLoss()
                        ? tokens.assistantTurns(row.prompt(), completion)
                        : tokens.whole(row.prompt(), completion));
        return rules.completionOnlyLoss() && has(RowTask.COMPLETION)
                ? tokens.withoutPrompt(row.prompt(), example)
                : example;
    }

    /** Gives a row the labels of a collator, whose tokens may end early but must otherwise be the row's own. */
    private MaskedTokens collated(JsonNode json, MaskedTokens whole, Prompts prompts) throws BadRow {
        int[] theirs = integers(json, COLLATED);
        int[] own = IntStream.of(whole.ids())
                .map(id -> ImageIds.isImage(id) ? prompts.processor().vision().imageToken() : id)
                .toArray();
        int at = Arrays.mismatch(theirs, own);
        if (at >= 0 && at < theirs.length) {
            throw new BadRow(
                    "from token %d on, data_collator gives %s, but the row has %s (with images, a collator may only"
                            + " choose the labels; change the messages with dataset.map instead, and if the chat"
                            + " template writes the BOS token, call the processor with add_special_tokens=False)",
                    at, excerpt(theirs, at, prompts), excerpt(own, at, prompts));
        }
        int[] labels = perToken(json, RowTask.TOKEN_LABELS, theirs.length);
        // A sequence must hold all of its row's images.
        int length = IntStream.range(0, own.length)
                .filter(i -> i < theirs.length || ImageIds.isImage(whole.ids()[i]))
                .reduce(0, (before, i) -> i + 1);
        return MaskedTokens.of(
                Arrays.copyOf(whole.ids(), length), i -> i < labels.length && labels[i] != IGNORED_LABEL);
    }

    private static String excerpt(int[] ids, int from, Prompts prompts) {
        int[] shown = Arrays.copyOfRange(ids, from, Math.min(ids.length, from + SHOWN_TOKENS));
        return new TextNode(prompts.tokenizer().decodeVerbatim(shown)).toString();
    }

    private List<MaskedTokens> pair(JsonNode json, TrlRow row, TrlTokens tokens) throws BadRow {
        List<MaskedTokens> pair = new ArrayList<>();
        for (Map.Entry<String, JsonNode> side : row.completions().entrySet()) {
            pair.add(
                    row.isTokenized()
                            ? MaskedTokens.of(integers(json, side.getKey()), i -> true)
                            : tokens.whole(row.prompt(), side.getValue()));
        }
        if (!row.isTokenized() && tokens.prompts().scored(pair.get(0)).isEmpty()) {
            return tokens.withoutPrompt(row.prompt(), pair);
        }
        // A reward model needs no prompt. Masking the common prefix only lets it be computed once.
        int shorter = Math.min(pair.get(0).length(), pair.get(1).length());
        return TrlTokens.withoutPrefix(Arrays.copyOf(pair.get(0).ids(), Math.max(0, shorter - 1)), pair);
    }

    private MaskedTokens tokenized(JsonNode json) throws BadRow {
        int[] ids = integers(json, RowTask.PROMPT);
        if (has(RowTask.TOKEN_LABELS)) {
            int[] labels = perToken(json, RowTask.TOKEN_LABELS, ids.length);
            if (IntStream.range(1, ids.length).anyMatch(i -> labels[i] != ids[i] && labels[i] != IGNORED_LABEL)) {
                throw new BadRow(
                        "column '%s' must have each token's own id, unshifted, or -100", column(RowTask.TOKEN_LABELS));
            }
            return MaskedTokens.of(ids, i -> labels[i] != IGNORED_LABEL);
        }
        int[] completion = perToken(json, RowTask.COMPLETION_MASK, ids.length);
        int[] assistant = perToken(json, RowTask.ASSISTANT_MASKS, ids.length);
        return MaskedTokens.of(ids, i -> assistant[i] != 0 && (completion[i] != 0 || !rules.completionOnlyLoss()));
    }

    /** Removes the padding. */
    private MaskedTokens attended(JsonNode json, MaskedTokens padded) throws BadRow {
        int[] mask = perToken(json, RowTask.ATTENTION_MASK, padded.length());
        int[] kept = IntStream.range(0, mask.length).filter(i -> mask[i] != 0).toArray();
        return MaskedTokens.of(IntStream.of(kept).map(i -> padded.ids()[i]).toArray(), i -> padded.mask()[kept[i]]);
    }

    /** Returns a role's per-token integers, [tokens]; all 1 if no column has the role. */
    private int[] perToken(JsonNode json, String role, int tokens) throws BadRow {
        int[] values = has(role)
                ? integers(json, role)
                : IntStream.generate(() -> 1).limit(tokens).toArray();
        if (values.length != tokens) {
            throw new BadRow("column '%s' must have one value for each token", column(role));
        }
        return values;
    }

    private int[] integers(JsonNode json, String role) throws BadRow {
        JsonNode list = RowValues.present(json, column(role));
        if (!list.isArray()
                || !Json.elements(list)
                        .allMatch(item -> (item.isIntegralNumber() && item.canConvertToInt()) || item.isBoolean())) {
            throw new BadRow("column '%s' must be a list of integers", column(role));
        }
        return Json.elements(list).mapToInt(JsonNode::asInt).toArray();
    }

    private boolean has(String role) {
        return settings.columns().containsKey(role);
    }

    private String column(String role) {
        return settings.columns().getOrDefault(role, role);
    }
}
