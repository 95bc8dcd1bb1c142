package org.waggle.driver.table;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.waggle.common.data.Problem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.failure.RunException;
import org.waggle.driver.dataset.format.InferenceRows;
import org.waggle.driver.dataset.image.RowImages;
import org.waggle.driver.dataset.schema.BadRow;
import org.waggle.driver.run.memory.inference.MemoryAdvice;
import org.waggle.driver.table.RowsWithColumns.Input;
import org.waggle.driver.table.RowsWithColumns.Result;
import org.waggle.executor.engine.Activations;
import org.waggle.executor.engine.GpuMemory;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.learn.gradient.CompletionEncoder;
import org.waggle.executor.model.policy.OpenPolicy;
import org.waggle.executor.model.policy.SlotPlanner;
import org.waggle.executor.prompt.image.ProblemImages;
import org.waggle.executor.rollout.inference.InferenceModel;
import org.waggle.executor.text.tokenizer.ReservedExtra;

/**
 * Sums the log-probabilities of each row's completion, including the token that ends it.
 *
 * @param prompts builds a row's prompt
 * @param reply column of the completions
 * @param isDocument whether the prompt itself is scored, from its second token on
 */
record CompletionLogProbs(InferenceRows prompts, String reply, boolean isDocument, OmissionCheck omissions)
        implements RowsWithColumns.Work {
    CompletionLogProbs(InferenceRows prompts, String reply, boolean isDocument) {
        this(prompts, reply, isDocument, new OmissionCheck());
    }

    @Override
    public List<List<Result>> of(OpenPolicy policy, List<Input> rows, SlotPlanner slots) {
        return rows.stream()
                .map(row -> List.of(of(policy, row.values(), slots)))
                .toList();
    }

    @Override
    public MemoryAdvice advice() {
        return MemoryAdvice.SCORING_TABLE;
    }

    /** Scores one row. Rows are not batched, because rounding would then depend on the rest of the batch. */
    private Result of(OpenPolicy policy, JsonNode row, SlotPlanner slots) {
        TrainingSequence sequence;
        try {
            sequence = sequence(policy, row);
        } catch (BadRow | RunException e) {
            return Result.none(String.valueOf(e.getMessage()));
        }
        int max = policy.spec().text().maxPositions();
        if (sequence.promptTokens().length == 0 || sequence.totalLength() > max) {
            return Result.none("%d + %d tokens (must be at least 1 and at most %d in total)"
                    .formatted(sequence.promptTokens().length, sequence.tokens().length, max));
        }
        TokenBatch batch =
                TokenBatch.of(List.of(new TokenBatch.Family(sequence.promptTokens(), List.of(sequence.tokens()))));
        GpuMemory memory = policy.spec().shape().gpuMemory(slots.precision());
        long bytes = memory.training(
                Activations.RECOMPUTED,
                memory.microBatchTokens(1, 1, sequence.totalLength()),
                InferenceModel.HEAD_CHUNK_TOKENS);
        float[] logp = slots.share()
                .inTurn(
                        bytes,
                        () -> policy.seeing(
                                List.of(sequence), () -> policy.policy().score(batch, 1)))
                .logp();
        double sum = 0;
        for (int token = 0; token < logp.length; token++) {
            sum += sequence.trained()[token] ? logp[token] : 0;
        }
        return Double.isFinite(sum) ? Result.of(sum) : Result.none("a log-probability is not finite");
    }

    private TrainingSequence sequence(OpenPolicy policy, JsonNode row) throws BadRow {
        CompletionEncoder encoder = new CompletionEncoder(policy.prompts());
        if (isDocument) {
            Problem read = new RowImages(row).addedTo(prompts.problem(row));
            if (read.prompt().isBlank()) {
                throw new BadRow("no text");
            }
            TextLimit.require(policy, read, "");
            Map<String, String> whole = Map.of(ReservedExtra.TRAINED, ReservedExtra.WHOLE_TEXT);
            return encoder.conversation(
                    ProblemImages.copied(read, new Problem(read.id(), read.prompt(), "", whole)), "");
        }
        InferenceRows.Reply completion = prompts.reply(row, reply);
        Problem problem = new RowImages(row).addedTo(completion.problem());
        TextLimit.require(policy, problem, completion.text());
        policy.prompts().validate(problem);
        omissions.require(policy.prompts(), problem, true);
        return encoder.completion(problem, completion.text());
    }
}
