package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.waggle.common.failure.FailureKind;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.run.memory.inference.MemoryAdvice;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.score.reward.model.ModelReward;

/**
 * Scores each row's completion with a reward model. Rows are not batched, so that none affects another's rounding.
 *
 * @param prompts builds a row's prompt
 * @param reply column of the completions
 */
record CompletionRewards(InferenceRows prompts, String reply, OmissionCheck omissions) implements RowsWithColumns.Work {
    CompletionRewards(InferenceRows prompts, String reply) {
        this(prompts, reply, new OmissionCheck());
    }

    @Override
    public List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots) {
        return rows.stream().map(row -> List.of(scored(policy, row.values()))).toList();
    }

    @Override
    public MemoryAdvice advice() {
        return MemoryAdvice.SCORING_TABLE;
    }

    private Result scored(OpenPolicy model, JsonNode row) {
        try {
            InferenceRows.Reply completion = prompts.reply(row, reply);
            TextLimit.require(model, completion.problem(), completion.text());
            omissions.require(model.prompts(), completion.problem(), true);
            double score = ModelReward.logit(model, completion.problem(), completion.text());
            return Double.isFinite(score) ? Result.of(score) : Result.none("the score is not finite");
        } catch (BadRow e) {
            return Result.none(e.reason());
        } catch (RunException e) {
            if (e.kind() != FailureKind.INPUT) {
                throw e;
            }
            return Result.none(String.valueOf(e.getMessage()));
        }
    }
}
