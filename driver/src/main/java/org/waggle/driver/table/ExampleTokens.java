package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.spark.sql.SparkSession;
import org.waggle.common.failure.RunException;
import org.waggle.common.recipe.PromptRecipe;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.validation.RequiredColumns;
import org.waggle.driver.dataset.validation.TrlReader;
import org.waggle.driver.spark.HadoopSettings;
import org.waggle.executor.model.ModelSource;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.Prompts;
import org.waggle.executor.prompt.TokenizerEdits;
import org.waggle.executor.prompt.task.BadRowAction;
import org.waggle.executor.prompt.task.Packing;
import org.waggle.executor.prompt.task.Preprocessing;
import org.waggle.executor.prompt.task.Table;
import org.waggle.executor.text.tokenizer.MaskedTokens;
import org.waggle.executor.text.tokenizer.Tokenizer;

/** Tokenizes SFT rows outside a run, exactly as {@link Preprocessing.Trl} does in one, for a script's data collator. */
public final class ExampleTokens {
    private static final int IGNORED_LABEL = -100;

    private final Prompts prompts;
    private final TrlReader reader;

    /**
     * Opens a tokenizer.
     *
     * @param source the folder or Hub id of a model or a tokenizer
     * @param eosToken replaces the tokenizer's, unless it is empty
     * @param chatTemplate replaces the tokenizer's, unless it is empty
     * @param columns the column of each role
     * @param rules which tokens are trained
     * @throws RunException if the tokenizer cannot be read, or lacks the EOS token
     */
    public ExampleTokens(
            SparkSession spark,
            String source,
            String eosToken,
            String chatTemplate,
            Map<String, String> columns,
            Preprocessing.Trl rules) {
        Map<String, String> files = ModelSource.resolve(HadoopSettings.storage(spark), source)
                .folder()
                .tokenizer();
        PromptRecipe plain = new PromptRecipe.Plain();
        Tokenizer own = TokenizerCache.prompts(files, plain).tokenizer();
        prompts = TokenizerCache.prompts(TokenizerEdits.applied(files, eosToken, chatTemplate, own), plain);
        reader = new TrlReader(
                Table.ofRows(columns, Map.of(), 0, BadRowAction.DROP),
                rules,
                new RequiredColumns(true, false, false, new TreeMap<>(), new TreeMap<>()));
    }

    /** Returns the rules that an SFTConfig's {@code completion_only_loss} and {@code assistant_only_loss} stand for. */
    public static Preprocessing.Trl rules(Map<String, Boolean> fields) {
        return new Preprocessing.Trl(
                fields.getOrDefault("completion_only_loss", false),
                fields.getOrDefault("assistant_only_loss", false),
                false,
                Packing.NONE,
                Packing.NONE,
                0,
                0);
    }

    /** Returns the text of the EOS token. */
    public String eosToken() {
        return prompts.tokenizer().decodeVerbatim(new int[] {prompts.tokenizer().endOfSequence()});
    }

    /**
     * Returns a JSON list with each row's token ids and labels, [rows, 2, tokens]. A label is the token's id, or -100.
     *
     * @param dataset the name of the rows' dataset, for messages
     * @param first the index of the first row in that dataset
     * @param rows a JSON list of objects
     * @throws RunException if a row cannot be tokenized
     */
    public String of(String dataset, long first, JsonNode rows) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        for (JsonNode row : rows) {
            MaskedTokens tokens = tokens(row, "index %d of %s".formatted(first + all.size(), dataset));
            ArrayNode pair = all.addArray();
            IntStream.of(tokens.ids()).forEach(pair.addArray()::add);
            IntStream.range(0, tokens.length())
                    .map(i -> tokens.mask()[i] ? tokens.ids()[i] : IGNORED_LABEL)
                    .forEach(pair.addArray()::add);
        }
        return all.toString();
    }

    private MaskedTokens tokens(JsonNode row, String place) {
        try {
            return reader.sequences(row, prompts).get(0);
        } catch (BadRow e) {
            throw RunException.input("Invalid row: %s: %s", place, e.reason());
        } catch (RunException e) {
            throw new RunException(e.kind(), "Invalid row: %s: %s".formatted(place, e.getMessage()), e);
        }
    }
}
