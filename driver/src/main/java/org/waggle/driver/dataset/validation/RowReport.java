package org.waggle.driver.dataset.validation;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.spark.sql.Row;
import org.waggle.common.data.Problem;
import org.waggle.driver.dataset.reader.RowDecoder;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.dataset.schema.RowValues;
import org.waggle.driver.dataset.unread.RowSurvey;
import org.waggle.driver.dataset.unread.TextConversions;
import org.waggle.driver.dataset.unread.UnreadColumns;
import org.waggle.executor.model.policy.ModelSpec;
import org.waggle.executor.model.policy.TokenizerCache;
import org.waggle.executor.prompt.PromptInspection;
import org.waggle.executor.prompt.task.RowTask;
import org.waggle.executor.score.reward.ExactMatch;
import org.waggle.executor.score.reward.math.MathAnswer;

/** Collects what a valid training row contributes to the warnings about its dataset. */
record RowReport(
        RowTask settings, RequiredColumns required, ModelSpec model, RowDecoder decoder, RowSurvey.Encoder encoder) {
    /**
     * Adds a row to its partition's counts.
     *
     * @param preview the row's columns that were not decoded
     * @param examined the row as one of {@link ValidatedRows}
     */
    void add(JsonNode row, JsonNode preview, Row examined, PartitionSurvey survey, Supplier<Row> place) {
        Problem problem = ValidatedRows.problem(examined);
        DataRules rules = DataRules.of(settings, required, model);
        Map<RowHint, String> texts = new EnumMap<>(RowHint.class);
        texts.putAll(rules.rowHints(problem, decoder));
        if (lacksMask() && (isPadded(row) || isPadded(preview))) {
            texts.put(RowHint.ATTENTION_MASK, RowTask.ATTENTION_MASK);
        }
        texts.replaceAll((hint, detail) -> hint.text(detail, model.name()));
        survey.hints().add(texts, place);
        try {
            if (rules.surveysRows() && rules.surveysTexts()) {
                survey.count(problem, ValidatedRows.status(examined), required);
                if (required.consumers().imitate()) {
                    survey.classes().add(settings, problem, required.label());
                }
                survey(row, preview, problem, survey, place);
            } else if (rules.surveysRows() && UnreadColumns.areSurveyed(settings)) {
                // Media have no words to compare the other columns with.
                survey.columns().add(row, preview, new Problem("", problem.prompt(), "", Map.of()));
            }
        } catch (BadRow e) {
            // The survey also reads columns that this recipe does not need, which must not make the row invalid.
        }
    }

    private void survey(JsonNode row, JsonNode preview, Problem problem, PartitionSurvey survey, Supplier<Row> place)
            throws BadRow {
        if (UnreadColumns.areSurveyed(settings)) {
            survey.columns().add(row, preview, problem);
        }
        // An environment builds the conversation of an episode.
        if (!required.consumers().openEpisodes()) {
            PromptInspection prompts = new PromptInspection(TokenizerCache.prompts(model));
            new RowSurvey(settings, prompts, conversions(), encoder).inspect(row, problem, survey.findings(), place);
        }
    }

    /** TRL applies no mask, and {@code waggle.trl} tells what that means for a script. */
    private boolean lacksMask() {
        return settings.columns().containsKey(RowTask.INPUT_IDS)
                && !settings.columns().containsKey(RowTask.ATTENTION_MASK)
                && !settings.hasTrainersColumns();
    }

    /** Looks at text, since the preview of a long list is cut off. */
    private static boolean isPadded(JsonNode columns) {
        String mask = RowValues.shown(columns.path(RowTask.ATTENTION_MASK));
        return mask.replace(".0", "").contains("0") || mask.contains("false");
    }

    private TextConversions conversions() {
        boolean compares = required.consumers().train().rewards().values().stream()
                .anyMatch(reward -> reward instanceof MathAnswer || reward instanceof ExactMatch);
        return new TextConversions(settings, required.reply(), compares);
    }
}
