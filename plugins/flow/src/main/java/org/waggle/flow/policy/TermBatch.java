package org.waggle.flow.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.waggle.common.data.TrainingSequence;
import org.waggle.executor.engine.TokenBatch;
import org.waggle.executor.engine.TokenDerivatives;
import org.waggle.executor.engine.TokenScores;
import org.waggle.flow.denoise.DenoisingSession;
import org.waggle.flow.denoise.DistinctInputs;
import org.waggle.flow.denoise.Term;
import org.waggle.flow.schedule.Vectors;

/**
 * Converts between the denoiser's predictions and an objective's per-token arrays, for the trained tokens of a
 * micro-batch. The scores have a single row of values: each token's KL divergence from the reference policy, or 0 if
 * there is no reference.
 */
final class TermBatch {
    private final List<Term> terms = new ArrayList<>();
    private final List<Integer> indices = new ArrayList<>();
    private final DistinctInputs queries;
    private final float[][] reference;
    private final int scored;

    TermBatch(TokenBatch batch, DenoisingSession session) {
        List<TrainingSequence> sequences = batch.source().sequences();
        this.scored = batch.scored();
        this.reference = batch.source().reference();
        // An objective with values has one more place for each sequence.
        int extra = (scored
                        - sequences.stream()
                                .mapToInt(sequence -> sequence.tokens().length)
                                .sum())
                / sequences.size();
        int first = 0;
        for (TrainingSequence sequence : sequences) {
            for (Term term : session.terms(sequence)) {
                terms.add(term);
                indices.add(first + term.token());
            }
            first += sequence.tokens().length + extra;
        }
        this.queries = DistinctInputs.of(terms.stream().map(Term::query).toList());
    }

    DistinctInputs queries() {
        return queries;
    }

    /** Returns the scores, given the predictions for the distinct queries. Untrained tokens score 0. */
    TokenScores scores(float[][] predictions) {
        TokenScores scores =
                new TokenScores(new float[scored], new float[scored], new float[1][scored], new float[scored][0]);
        for (int i = 0; i < terms.size(); i++) {
            int index = indices.get(i);
            float[] mean = terms.get(i).mean(predictions[queries.indices()[i]]);
            scores.means()[index] = mean;
            scores.logp()[index] = (float) terms.get(i).logp(mean);
            scores.values()[0][index] =
                    reference.length == 0 ? 0 : (float) terms.get(i).divergence(mean, reference[index]);
        }
        return scores;
    }

    /** Returns the loss's gradient with respect to the predictions for the distinct queries. */
    float[][] gradients(float[][] predictions, TokenScores scores, TokenDerivatives derivatives) {
        float[][] sums =
                Stream.of(predictions).map(each -> new float[each.length]).toArray(float[][]::new);
        float[][] compared = reference.length == 0 ? scores.means() : reference;
        for (int i = 0; i < terms.size(); i++) {
            int index = indices.get(i);
            int query = queries.indices()[i];
            double ofDivergence =
                    derivatives.values().length == 0 ? 0 : derivatives.values()[0][index];
            float[] gradient =
                    terms.get(i).gradient(predictions[query], derivatives.logp()[index], ofDivergence, compared[index]);
            sums[query] = Vectors.sum(1, sums[query], 1, gradient);
        }
        return sums;
    }
}
