package org.waggle.gym.task;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Optional;
import org.waggle.common.spi.Component;

/**
 * A configurable question generator for one reasoning-gym task. One function derives the wordings, the answer and the
 * metadata from sampled parameters, so verification calls it again instead of parsing the question.
 *
 * <p>Formats match reasoning-gym, but unanswerable problems are resampled: inexact divisions, contradictory or
 * inconclusive premises, and unreduced fractions. Verification still accepts reasoning-gym's floor division and
 * five-digit intermediate results.
 */
public sealed interface GymGenerator extends Component
        permits Arc1d,
                BaseConversion,
                BasicArithmetic,
                Bf,
                BinaryMatrix,
                CalendarArithmetic,
                DecimalArithmetic,
                FractionSimplification,
                PropositionalLogic {

    /** Samples a question, or returns empty if the sample is invalid. All randomness comes from {@code random}. */
    Optional<GymQuestion> draw(SequentialRandom random);

    /** Regenerates questions from their metadata, for verification. */
    @FunctionalInterface
    interface Remaker {
        /**
         * Returns all questions consistent with the metadata, under any generator settings.
         *
         * @param metadata untrusted generator metadata; if it is invalid, any exception may be thrown
         * @param question the prompt, for details that the metadata lacks
         */
        List<GymQuestion> remade(JsonNode metadata, String question);
    }
}
