package org.waggle.executor.learn.gradient;

import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.waggle.common.data.BatchTotals;
import org.waggle.common.data.GroupId;
import org.waggle.common.data.TrainingItem;
import org.waggle.common.data.TrainingSequence;
import org.waggle.common.data.WeightedSums;
import org.waggle.common.recipe.Components;
import org.waggle.common.spi.DivergenceObjective;
import org.waggle.common.spi.ItemLoss;
import org.waggle.common.spi.Objective;
import org.waggle.executor.call.guard.Guarded;
import org.waggle.executor.engine.Dropout;
import org.waggle.executor.engine.GradientAccumulator;
import org.waggle.executor.engine.Policy;
import org.waggle.executor.engine.Teacher;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenLoss;
import org.waggle.executor.engine.TokenScores;
import org.waggle.executor.learn.objective.AdvantageWeighted;
import org.waggle.executor.learn.objective.UnpairedObjective;
import org.waggle.executor.model.policy.OpenPolicy;

/**
 * Computes the gradient of one lane: micro-batch by micro-batch, in a fixed order. On several GPUs their passes
 * overlap, but their losses are still computed one at a time and in that order.
 *
 * <p>Groups whose gradient is exactly zero get no backward pass. They still count in the {@code totals}, and are scored
 * for the metrics, such as the entropy.
 *
 * @param objective the loss to minimize
 * @param totals sums over all lanes of the update, which normalize the loss
 * @param temperature divides the logits, as it did when the completions were sampled; above 0
 * @param microBatchTokens maximum tokens per forward pass
 * @param ratios source of the old log-probabilities in importance ratios
 * @param gap measures and corrects the sampler mismatch; null if nothing was sampled, or this update cannot measure it
 */
public record GradientWorker(
        Guarded<Objective> objective,
        BatchTotals totals,
        double temperature,
        int microBatchTokens,
        Ratios ratios,
        @Nullable SamplerMismatch gap)
        implements Serializable {
    private static final float[][] NO_MEANS = {};

    /** Where old log-probabilities come from. */
    public enum Ratios {
        /**
         * Recorded log-probabilities, used when a rollout gets several updates: the sampler's, or the trainer's with a
         * correction.
         */
        RECORDED,
        /** The trainer's own log-probabilities: the rollout gets one update, so every ratio is exactly 1. */
        ON_POLICY,
        /**
         * There are no old log-probabilities, because the texts come from a dataset. Importance ratios are 1, and the
         * token accuracy is reported.
         */
        SUPERVISED
    }

    /**
     * Adds the gradient of items without images to the accumulator.
     *
     * @param reference the reference policy, if the objective uses one
     * @return metrics, including {@code loss}
     */
    public WeightedSums run(List<TrainingItem> items, GradientAccumulator gradient, @Nullable Policy reference) {
        return run(items, gradient, new Models(gradient.policy(), reference, List.of()), Dropout.NONE);
    }

    /**
     * Adds the gradient of the items with dropout, which the reference policy's passes do not have.
     *
     * @param gradient an accumulator of {@code policy}
     */
    public WeightedSums run(
            List<TrainingItem> items,
            GradientAccumulator gradient,
            OpenPolicy policy,
            @Nullable OpenPolicy reference,
            Dropout dropout) {
        return run(items, gradient, models(policy, reference), dropout);
    }

    /** The policies of a pass, and those of them that are shown its images. */
    private record Models(Policy policy, @Nullable Policy reference, List<OpenPolicy> viewers) {
        <R> R seeing(MicroBatch batch, Supplier<R> pass) {
            Supplier<R> shown = pass;
            for (OpenPolicy viewer : viewers) {
                Supplier<R> inner = shown;
                shown = () -> viewer.seeing(batch.sequences(), inner);
            }
            return shown.get();
        }
    }

    private Models models(OpenPolicy policy, @Nullable OpenPolicy reference) {
        if (reference == null) {
            return new Models(policy.policy(), null, List.of(policy));
        }
        boolean isRead = objective.component().usesReference()
                || teacher(reference.policy()).isPresent();
        return new Models(policy.policy(), reference.policy(), isRead ? List.of(policy, reference) : List.of(policy));
    }

    private WeightedSums run(List<TrainingItem> items, GradientAccumulator gradient, Models models, Dropout dropout) {
        Set<GroupId> learning = groupsWithGradient(items);
        Map<Boolean, List<TrainingItem>> byGradient =
                items.stream().collect(Collectors.partitioningBy(item -> learning.contains(item.group())));
        WeightedSums sums = run(
                byGradient.getOrDefault(true, List.of()),
                models,
                (tokens, loss) -> gradient.add(tokens.with(dropout), temperature, loss));
        return sums.add(evaluate(byGradient.getOrDefault(false, List.of()), models));
    }

    /** Whole groups are kept together, because their items share the computation of a prompt. */
    private Set<GroupId> groupsWithGradient(List<TrainingItem> items) {
        boolean needsAdvantage =
                objective.component() instanceof AdvantageWeighted weighted && weighted.learnsOnlyFromAdvantages();
        return items.stream()
                .filter(item -> !needsAdvantage || item.sequences().stream().anyMatch(GradientWorker::hasAdvantage))
                .map(TrainingItem::group)
                .collect(Collectors.toSet());
    }

    private static boolean hasAdvantage(TrainingSequence sequence) {
        return IntStream.range(0, sequence.tokens().length)
                .anyMatch(token -> sequence.trained()[token] && sequence.advantage()[token] != 0);
    }

    /** Returns what {@link #run} would report, from a forward pass alone. */
    public WeightedSums evaluate(List<TrainingItem> items, OpenPolicy policy, @Nullable OpenPolicy reference) {
        return evaluate(items, models(policy, reference));
    }

    private WeightedSums evaluate(List<TrainingItem> items, Models models) {
        return run(items, models, (tokens, loss) -> {
            TokenScores scores = models.policy().score(tokens, temperature);
            tokens.turn().inOrder(models.policy(), () -> loss.at(scores));
        });
    }

    private WeightedSums run(List<TrainingItem> items, Models models, BiConsumer<TokenBatch, TokenLoss> pass) {
        WeightedSums sums = new WeightedSums();
        WeightedSums predictions = new WeightedSums();
        Policy policy = models.policy();
        Pipeline.run(policy.parts(), new MicroBatches(microBatchTokens, policy::cost).split(items), (micro, turn) -> {
            MicroBatch batch = objective.component().readsHiddenStates()
                    ? MicroBatch.withHiddenStates(micro, policy.shape().asText())
                    : new MicroBatch(micro, objective.component().values());
            BiConsumer<TokenBatch, TokenLoss> inTurn = (tokens, loss) -> pass.accept(tokens.with(turn), loss);
            models.seeing(batch, () -> run(batch, models.reference(), inTurn, sums, predictions));
        });
        // An objective may report the entropy itself.
        predictions.sums().forEach((name, sum) -> sums.sums().putIfAbsent(name, sum));
        return sums;
    }

    /** Runs the passes of one micro-batch, and returns {@code sums} with its metrics. */
    private WeightedSums run(
            MicroBatch batch,
            @Nullable Policy reference,
            BiConsumer<TokenBatch, TokenLoss> pass,
            WeightedSums sums,
            WeightedSums predictions) {
        Optional<Teacher> teacher = teacher(reference);
        TokenBatch tokens = teacher.map(own -> batch.tokens().withTeacher(own)).orElseGet(batch::tokens);
        TokenScores compared = reference == null
                        || teacher.isPresent()
                        || !objective.component().usesReference()
                ? null
                : reference.score(tokens.with(batch.source(microBatchTokens, NO_MEANS)), temperature);
        TokenBatch.Source source = batch.source(microBatchTokens, compared == null ? NO_MEANS : compared.means());
        pass.accept(tokens.with(source), scores -> {
            if (ratios == Ratios.SUPERVISED && objective.component().trainsWriter() && scores.top1().length > 0) {
                batch.reportPredictions(scores, objective.component().comparesPairs(), predictions);
            }
            float[] old = ratios == Ratios.RECORDED ? batch.oldLogp(scores.logp()) : scores.logp();
            float[] ref = teacher.isPresent() ? scores.teacher().logp() : (compared == null ? scores : compared).logp();
            return batch.derivatives(
                    losses(batch.items(scores, old, ref, (row, logp) -> advantage(row, logp, sums)), sums));
        });
        return sums;
    }

    /** Returns the reference as a teacher, if the objective compares whole distributions with it. */
    private Optional<Teacher> teacher(@Nullable Policy reference) {
        return Components.find(objective.component(), DivergenceObjective.class).stream()
                .findFirst()
                .map(own -> new Teacher(Objects.requireNonNull(reference, "teacher"), own.beta()));
    }

    /** Returns the prompt and completion tokens of the items, without mismatched sequences, which are no examples. */
    public long tokens(List<TrainingItem> items) {
        boolean hasMismatched = UnpairedObjective.in(objective.component()).isPresent();
        return items.stream()
                .flatMap(item -> item.sequences().stream())
                .filter(sequence -> !hasMismatched || sequence.trainedTokens() > 0)
                .mapToLong(TrainingSequence::totalLength)
                .sum();
    }

    private float[] advantage(TrainingSequence sequence, float[] logp, WeightedSums sums) {
        return gap == null ? sequence.advantage() : gap.corrected(sequence, logp, sums);
    }

    /** Returns each item's validated loss, and adds its metrics to the sums. */
    private List<ItemLoss> losses(List<ItemScores> items, WeightedSums sums) {
        List<ItemLoss> losses = objective.callEach(
                items,
                ItemScores::about,
                (it, scores) -> new LossCheck(objective, scores.about())
                        .checked(it.loss(scores.item(), scores.sequences(), totals), scores.sequences()));
        losses.forEach(loss -> sums.add("loss", loss.loss(), 0).add(loss.sums()));
        return losses;
    }
}
